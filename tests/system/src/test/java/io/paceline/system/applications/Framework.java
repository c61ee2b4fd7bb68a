package io.paceline.system.applications;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Sample applications that use their framework's Consul integration and don't depend on Paceline.
 * Each constant supplies the properties that point its application at an agent.
 */
enum Framework {
  SPRING_BOOT_3("spring", "boot-3,consul-caller"),
  SPRING_BOOT_4("spring", "boot-4,consul-caller"),
  QUARKUS("quarkus", "consul-caller");

  private final String project;
  private final String profiles;

  Framework(String project, String profiles) {
    this.project = project;
    this.profiles = profiles;
  }

  /** Returns the application's service name. */
  String service() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  SampleApp app() {
    return new SampleApp(project, profiles, "app.ConsulCaller");
  }

  List<String> properties(int port, int agentPort) {
    return switch (this) {
      case SPRING_BOOT_3, SPRING_BOOT_4 ->
          List.of(
              "spring.application.name=" + service(),
              "server.port=" + port,
              "spring.cloud.consul.port=" + agentPort,
              "spring.config.import=optional:consul:");
      case QUARKUS -> stork(port, agentPort);
    };
  }

  /**
   * Returns the Quarkus properties. Stork needs separate configuration for each service it
   * discovers.
   */
  private static List<String> stork(int port, int agentPort) {
    String registrar = "quarkus.stork.quarkus.service-registrar.";
    List<String> properties =
        new ArrayList<>(
            List.of(
                "quarkus.http.port=" + port,
                registrar + "type=consul",
                registrar + "consul-port=" + agentPort,
                registrar + "health-check-interval=2s"));
    for (Framework framework : values()) {
      String discovery = "quarkus.stork." + framework.service() + ".service-discovery.";
      properties.add(discovery + "type=consul");
      properties.add(discovery + "consul-port=" + agentPort);
    }
    return properties;
  }
}
