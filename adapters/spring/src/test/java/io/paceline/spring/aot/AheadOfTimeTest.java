package io.paceline.spring.aot;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/** Runs the steps of an image build: Spring Boot's {@code process-aot} goal, or a training run. */
@Extended
@Tag("aot") // selected by tests/spring-boot-4
@Timeout(900)
class AheadOfTimeTest {
  private static final String APPLICATION = AheadOfTimeApplication.class.getName();
  private static final List<String> PROPERTIES =
      List.of(
          "--spring.application.name=orders",
          "--spring.cloud.refresh.enabled=false",
          "--spring.cloud.loadbalancer.eager-load.clients=orders",
          "--server.address=127.0.0.1",
          "--server.port=0",
          "--paceline.bind=127.0.0.1:0");

  private final Path directory;
  private final String output;
  private final String classPath;

  AheadOfTimeTest(@TempDir Path directory) {
    this.directory = directory;
    this.output = directory.resolve("generated").toString();
    this.classPath = output + File.pathSeparator + System.getProperty("java.class.path");
  }

  @Test
  void an_application_is_processed_compiled_and_started_and_uses_paceline_s_balancer()
      throws IOException {
    String processor = SpringApplicationAotProcessor.class.getName();
    java("process.log", processor, APPLICATION, output, output, output, "example", "orders");
    compileGeneratedSources();

    assertThat(java("run.log", "-Dspring.aot.enabled=true", APPLICATION))
        .contains("called with generated code: true", "looked up at shutdown");
    assertThat(refusal("--paceline.enabled=false"))
        .contains("cannot apply paceline.enabled=false")
        .doesNotContain("Paceline is disabled", "callers reach");
  }

  private String refusal(String property) throws IOException {
    return java(1, "refusal.log", "-Dspring.aot.enabled=true", APPLICATION, property);
  }

  @Test
  void a_training_run_needs_no_secret_and_leaves_no_state() throws IOException {
    Path data = directory.resolve("data");
    String log =
        java(
            "training.log",
            "-Dspring.context.exit=onRefresh",
            APPLICATION,
            "--paceline.join=10.0.0.1",
            "--paceline.key-file=" + directory.resolve("missing.key"),
            "--paceline.consul=10.0.0.2",
            "--paceline.consul.token-file=" + directory.resolve("missing.token"),
            "--paceline.data-dir=" + data);

    assertThat(log).contains("this training run does not join a cluster");
    assertThat(data).doesNotExist();
  }

  private void compileGeneratedSources() throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", output));
    try (Stream<Path> files = Files.walk(Path.of(output))) {
      files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
    }
    var errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    assertThat(status).as("%s", errors).isZero();
  }

  private String java(String log, String... arguments) throws IOException {
    return java(0, log, arguments);
  }

  private String java(int exitCode, String log, String... arguments) throws IOException {
    List<String> command = ChildProcess.java("-cp", classPath);
    command.addAll(List.of(arguments));
    command.addAll(PROPERTIES);
    ChildProcess process = ChildProcess.start(new ProcessBuilder(command), directory.resolve(log));
    try {
      assertThat(process.endsWithin(Duration.ofMinutes(5))).as(process::output).isTrue();
      assertThat(process.awaitExit()).as(process::output).isEqualTo(exitCode);
      return process.output();
    } finally {
      process.kill();
    }
  }
}
