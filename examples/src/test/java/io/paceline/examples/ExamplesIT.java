package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples jar as described in its README. */
class ExamplesIT {
  private static final String JAR = "examples/target/paceline-examples.jar";

  @Test
  void an_example_prints_its_result_without_a_debug_log(@TempDir Path directory)
      throws IOException {
    try (Shell shell = new Shell(directory, Map.of())) {
      assertThat(shell.java("-cp", JAR, CatalogExample.class.getName()).awaitExit(0))
          .containsSubsequence(
              "Healthy instances of orders: [blue, green]",
              "With the v2 tag: [green]",
              "After green fails its health check: [blue]",
              "After green recovers and blue deregisters: [green]")
          .doesNotContain("DEBUG", "INFO", "SLF4J", "\tat ");
    }
  }
}
