package io.paceline.system.applications;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Ports;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts sample applications and their agents. Closing the launcher kills them all. */
final class SampleLauncher implements AutoCloseable {
  static final Path LOGS = Path.of("target/application-logs");

  private final List<Runnable> kills = new ArrayList<>();

  /** Starts the Spring application with the given starters and waits until it is ready. */
  SampleProcess spring(String starters, String service, int port, String... properties)
      throws IOException {
    return springBoot(
        SampleApp.spring(starters),
        port,
        plus(
            properties,
            "spring.application.name=" + service,
            "management.endpoints.web.exposure.include=health,serviceregistry"));
  }

  SampleProcess eurekaServer() throws IOException {
    int port = Ports.free();
    return springBoot(
        SampleApp.EUREKA_SERVER,
        port,
        "eureka.instance.hostname=127.0.0.1",
        "eureka.client.service-url.defaultZone=http://127.0.0.1:" + port + "/eureka/",
        "eureka.client.register-with-eureka=false",
        "eureka.client.fetch-registry=false",
        "eureka.server.use-read-only-response-cache=false");
  }

  /** Starts an agent and waits until it is ready. */
  RunningAgent agent(String... options) throws IOException {
    Path logs = Files.createTempDirectory(Files.createDirectories(LOGS), "agent-");
    // Use the lan profile because the local profile's timeouts are too short when several JVMs are
    // starting on two cores.
    RunningAgent agent =
        RunningAgent.start(logs, "agent-" + kills.size(), plus(options, "--profile", "lan"));
    kills.add(agent::kill);
    return agent.awaitReady();
  }

  /**
   * Starts an application with the given system properties. Does not wait for it to become ready.
   */
  ChildProcess start(SampleApp app, String... properties) throws IOException {
    List<String> command = ChildProcess.java("-Xms256m", "-Xmx256m");
    Stream.of(properties).forEach(property -> command.add("-D" + property));
    command.addAll(app.javaArguments());
    ChildProcess process = ChildProcess.start(new ProcessBuilder(command), newLog(app.project()));
    kills.add(process::kill);
    return process;
  }

  /** Starts a Spring Boot application on a loopback port, without waiting for it. */
  ChildProcess startSpringBoot(SampleApp app, int port, String... properties) throws IOException {
    return start(app, plus(properties, "server.address=127.0.0.1", "server.port=" + port));
  }

  /** Waits for a program to exit with the given status, and returns its output. */
  static String finish(ChildProcess program, int status) {
    if (!program.endsWithin(Duration.ofMinutes(10)) || program.awaitExit() != status) {
      throw program.failure("did not exit with status " + status);
    }
    return program.output();
  }

  static Path newLog(String name) throws IOException {
    return Files.createTempFile(Files.createDirectories(LOGS), name + "-", ".log");
  }

  @Override
  public void close() {
    kills.forEach(Runnable::run);
  }

  private SampleProcess springBoot(SampleApp app, int port, String... properties)
      throws IOException {
    SampleProcess sample = new SampleProcess(startSpringBoot(app, port, properties), port);
    sample.await("readiness", () -> !sample.get("/actuator/health/readiness").isEmpty());
    return sample;
  }

  private static String[] plus(String[] first, String... more) {
    return Stream.concat(Stream.of(first), Stream.of(more)).toArray(String[]::new);
  }
}
