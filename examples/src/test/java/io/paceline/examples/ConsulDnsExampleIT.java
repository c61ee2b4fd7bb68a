package io.paceline.examples;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The packaged libraries work on the class path and on the module path, as docs/api.md promises.
 */
class StableApiIT {
  private static final String LIBRARIES_AND_DEPENDENCIES = "(?!sidecar|jdk-resolver).*";

  /** Not the examples' jar, whose manifest would add the libraries to the class path. */
  private static final String EXAMPLES = Path.of("target", "classes").toAbsolutePath().toString();

  @TempDir Path directory;

  @Test
  @Interop
  void an_example_runs_on_the_class_path() throws Exception {
    assertExampleRuns("--class-path", EXAMPLES + File.pathSeparator + libraryPath());
  }

  @Test
  @Interop
  void an_example_runs_on_the_module_path() throws Exception {
    assertExampleRuns(
        "--class-path=" + EXAMPLES, "--module-path=" + libraryPath(), "--add-modules=io.paceline");
  }

  private void assertExampleRuns(String... options) throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev();
        Shell shell = new Shell(directory, Map.of())) {
      consul.put(
          "/v1/catalog/register",
          """
          {"Node": "db-1", "Address": "192.0.2.1", "Service": {"Service": "db", "Port": 5432}}
          """);
      List<String> arguments = new ArrayList<>(List.of(options));
      arguments.addAll(List.of(ConsulDnsExample.class.getName(), consul.http()));

      assertThat(shell.java(arguments.toArray(String[]::new)).awaitExit(0))
          .contains("web.service.consul [8080]", "db.service.consul [5432]");
    }
  }

  private static String libraryPath() throws IOException {
    return jars(LIBRARIES_AND_DEPENDENCIES).stream()
        .map(Path::toString)
        .collect(joining(File.pathSeparator));
  }

  private static List<Path> jars(String pattern) throws IOException {
    try (Stream<Path> files = Files.list(Path.of("target", "lib").toAbsolutePath())) {
      return files.filter(file -> file.getFileName().toString().matches(pattern)).toList();
    }
  }
}
