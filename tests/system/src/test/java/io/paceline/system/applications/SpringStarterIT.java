package io.paceline.system.applications;

import static io.paceline.system.applications.SampleLauncher.finish;
import static io.paceline.system.applications.SampleLauncher.newLog;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.IsolatedHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Adds the starter to existing Spring applications. Between them, the tests run a servlet
 * application and a gateway on both the oldest and the newest supported Spring Boot.
 */
@Extended
@Tag("applications")
class SpringStarterIT {
  private static final String GOSSIP = "paceline.bind=127.0.0.1:0";
  private static final String ADDED_JAR =
      "> .*/(netty|jspecify|gson|error_prone_annotations|paceline)-[^/]+";

  @AutoClose private final SampleLauncher launcher = new SampleLauncher();

  @ParameterizedTest
  @CsvSource({
    "'boot-oldest,servlet', app.Servlet, paceline.consul=127.0.0.1:1",
    "'boot-4,gateway', app.Gateway, paceline.agent=http://127.0.0.1:1"
  })
  void an_application_keeps_its_jars_beans_and_requests(
      String profiles, String main, String remoteCatalog) throws IOException {
    SampleApp original = app(profiles + ",load-balancer", main);
    SampleApp withStarter = app(profiles + ",paceline", main);
    assertThat(changes(original.libraries(), withStarter.libraries()))
        .allMatch(change -> change.matches(ADDED_JAR));

    String before = finish(start(original), 0);
    assertThat(before).contains("call POST /503");
    for (String catalog : List.of(GOSSIP, remoteCatalog)) {
      String after = finish(start(withStarter, catalog), 0);
      assertThat(lines(after, "call ")).as(catalog).isEqualTo(lines(before, "call "));
      assertThat(changes(lines(before, "bean "), lines(after, "bean ")))
          .as(catalog)
          .anyMatch(change -> change.startsWith("> pacelineLifecycle "))
          .allMatch(Pattern.compile(String.join("|", resource("expected-beans"))).asPredicate());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'boot-4,servlet,eureka,paceline', org.springframework.cloud.netflix.eureka.",
    "'boot-oldest,servlet,paceline', io.paceline."
  })
  void a_servlet_application_written_for_eureka_calls_itself(
      String profiles, String registrationPackage) throws IOException {
    assertThat(runWithEurekaProperties(app(profiles, "app.Calls")))
        .contains("call RestTemplate hello", "call Feign hello", "injected " + registrationPackage);
  }

  @ParameterizedTest
  @ValueSource(strings = {"boot-oldest,gateway,eureka,paceline", "boot-4,gateway,paceline"})
  void a_gateway_written_for_eureka_keeps_its_routes(String profiles) throws IOException {
    assertThat(runWithEurekaProperties(app(profiles, "app.Routes")))
        .contains("call /fixed/hello hello", "call /ORDERS/hello hello");
  }

  @Test
  void registers_the_same_instance_as_the_eureka_client() throws IOException {
    List<String> command = ChildProcess.java("-Djava.io.tmpdir=/run");
    command.addAll(
        app("boot-4,registrations,eureka,paceline", "app.Registrations").javaArguments());
    try (IsolatedHost host = new IsolatedHost()) {
      host.ip("link add second index 3 type veth peer first index 2");
      host.ip("address add 10.1.0.1/24 dev first");
      host.ip("address add 10.2.0.1/24 dev second");
      host.ip("link set first up");
      host.ip("link set second up");
      assertThat(lines(finish(host.start(command, newLog("registrations")), 0), "compared "))
          .containsExactlyElementsOf(resource("expected-registrations"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "paceline.dns=127.0.0.1:0",
        "paceline.join=srv:seeds.invalid",
        "paceline.join=mdns"
      })
  void a_dns_feature_names_its_missing_dependency(String property) throws IOException {
    SampleApp app = app("boot-oldest,servlet,paceline", "app.Servlet");
    assertThat(finish(start(app, GOSSIP, property), 1))
        .contains("Add the dependency io.paceline:paceline-dnssd-bridge");
  }

  @Test
  void config_server_discovery_is_rejected_with_a_remedy() throws IOException {
    ChildProcess process =
        start(
            app("boot-4,servlet,config,paceline", "app.Calls"),
            "spring.config.import=optional:configserver:",
            "spring.cloud.config.discovery.enabled=true");
    assertThat(finish(process, 1)).contains("list the Config Server URLs");
  }

  @Test
  void an_old_spring_boot_is_rejected_at_startup() throws IOException {
    assertThat(finish(start(app("boot-unsupported,servlet,paceline", "app.Servlet")), 1))
        .contains("Paceline needs Spring Boot 3.5 or later");
  }

  private String runWithEurekaProperties(SampleApp app) throws IOException {
    String server = "eureka.client.service-url.defaultZone=http://127.0.0.1:1/eureka";
    return finish(start(app, GOSSIP, "spring.application.name=orders", server), 0);
  }

  private ChildProcess start(SampleApp app, String... properties) throws IOException {
    return launcher.startSpringBoot(app, 0, properties);
  }

  private static SampleApp app(String profiles, String main) {
    return new SampleApp("spring", profiles, main);
  }

  /** Returns the rest of each line that starts with the prefix. */
  private static List<String> lines(String output, String prefix) {
    return output
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  /** Returns the removed and the added lines, marked as {@code diff} marks them. */
  private static List<String> changes(List<String> before, List<String> after) {
    List<String> changes = new ArrayList<>();
    before.stream().filter(it -> !after.contains(it)).forEach(it -> changes.add("< " + it));
    after.stream().filter(it -> !before.contains(it)).forEach(it -> changes.add("> " + it));
    return changes;
  }

  private static List<String> resource(String name) throws IOException {
    return Files.readAllLines(Path.of("src/test/resources", name)).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .toList();
  }
}
