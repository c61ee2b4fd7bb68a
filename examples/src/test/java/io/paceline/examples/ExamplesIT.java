package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.Paceline;
import io.paceline.testing.Interop;
import io.paceline.testing.Shell;
import java.io.IOException;
import java.nio.file.Files;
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

  /** The default port may be taken, so the members join through a seed that the test starts. */
  @Test
  @Interop // slow, because it runs the compiler and two members in a new JVM
  void the_orders_example_finds_its_instance(@TempDir Path directory) throws IOException {
    try (Paceline seed = Paceline.builder().bind("127.0.0.1:0").start();
        Shell shell = new Shell(directory, Map.of())) {
      int port = seed.gossip().orElseThrow().address().getPort();
      String text =
          Files.readString(Path.of("src/main/java/io/paceline/examples/OrdersExample.java"));
      // Since JDK 22, a source file must be in the directory of its package.
      Path folder = Files.createDirectories(directory.resolve("io/paceline/examples"));
      Path source = folder.resolve("OrdersExample.java");
      Files.writeString(source, text.replace("localhost", "localhost:" + port));

      assertThat(shell.java("-cp", "sidecar/target/paceline.jar", source.toString()).awaitExit(0))
          .contains("http://127.0.0.1:8080/");
    }
  }
}
