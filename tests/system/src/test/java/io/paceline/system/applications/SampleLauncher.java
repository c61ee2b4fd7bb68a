package io.paceline.system.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts the applications that the script "build" has built, and kills them at the end. */
final class SampleLauncher implements AutoCloseable {
  private static final Path APPS = Path.of("target/apps");
  private static final String AGENT = "../../sidecar/target/paceline.jar";

  private final List<ChildProcess> started = new ArrayList<>();

  /** Starts the Spring application with the class path of a set of starters, and waits for it. */
  SampleProcess spring(String starters, String service, int port, String... properties)
      throws IOException {
    List<String> arguments = systemProperties(properties);
    arguments.addAll(
        systemProperties(
            "spring.application.name=" + service,
            "management.endpoints.web.exposure.include=health,serviceregistry"));
    return springBoot("spring", starters, port, arguments);
  }

  SampleProcess eurekaServer() throws IOException {
    int port = Ports.free();
    return springBoot(
        "eureka-server",
        "default",
        port,
        systemProperties(
            "eureka.instance.hostname=127.0.0.1",
            "eureka.client.service-url.defaultZone=http://127.0.0.1:" + port + "/eureka/",
            "eureka.client.register-with-eureka=false",
            "eureka.client.fetch-registry=false",
            "eureka.server.use-read-only-response-cache=false"));
  }

  /** Starts the Quarkus application on a port of its own choice, without waiting for it. */
  ChildProcess quarkus(String service, String... properties) throws IOException {
    List<String> arguments = systemProperties(properties);
    arguments.addAll(
        systemProperties(
            "paceline.registration.service=" + service,
            "quarkus.http.host=127.0.0.1",
            "quarkus.http.port=0"));
    arguments.addAll(List.of("-jar", APPS + "/quarkus/target/quarkus-app/quarkus-run.jar"));
    return java("quarkus", arguments);
  }

  SampleProcess agent(String... options) throws IOException {
    int port = Ports.free();
    List<String> arguments = new ArrayList<>(List.of("agent", "--node=agent-" + port));
    arguments.addAll(List.of("--http=127.0.0.1:" + port, "--dns=127.0.0.1:0"));
    arguments.addAll(List.of(options));
    return awaitReady(command(arguments.toArray(String[]::new)), port, "/readyz");
  }

  /** Starts a command of the agent's jar. */
  ChildProcess command(String... words) throws IOException {
    return java(words[0], Stream.concat(Stream.of("-jar", AGENT), Stream.of(words)).toList());
  }

  @Override
  public void close() {
    started.forEach(ChildProcess::kill);
  }

  private SampleProcess springBoot(String app, String starters, int port, List<String> arguments)
      throws IOException {
    Path target = APPS.resolve(app).resolve("target");
    assertThat(target).as("run tests/apps/build first").exists();
    String libraries = Files.readString(target.resolve(starters + ".classpath"));
    arguments.addAll(systemProperties("server.address=127.0.0.1", "server.port=" + port));
    arguments.addAll(List.of("-cp", target + "/classes:" + libraries, "app.Application"));
    return awaitReady(java(app + "-" + port, arguments), port, "/actuator/health/readiness");
  }

  private static SampleProcess awaitReady(ChildProcess process, int port, String path) {
    SampleProcess sample = new SampleProcess(process, port);
    sample.await(path, () -> !sample.get(path).isEmpty());
    return sample;
  }

  private ChildProcess java(String name, List<String> arguments) throws IOException {
    List<String> command = ChildProcess.java("-Xms256m", "-Xmx256m");
    command.addAll(arguments);
    Path logs = Files.createDirectories(APPS.resolve("logs"));
    Path log = Files.createTempFile(logs, name + "-", ".log");
    ChildProcess process = ChildProcess.start(new ProcessBuilder(command), log);
    started.add(process);
    return process;
  }

  private static List<String> systemProperties(String... properties) {
    return new ArrayList<>(Stream.of(properties).map(property -> "-D" + property).toList());
  }
}
