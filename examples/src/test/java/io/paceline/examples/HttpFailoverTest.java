package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies the example's output and its order, but not the printed times. */
class HttpFailoverTest {
  @TempDir Path directory;

  @Test
  void a_call_fails_over_before_the_catalog_removes_the_dead_instance() throws IOException {
    try (Shell shell = new Shell(directory, Map.of())) {
      String classPath = System.getProperty("java.class.path");
      assertThat(shell.java("-cp", classPath, HttpFailoverExample.class.getName()).awaitExit(0))
          .containsSubsequence(
              "answered by orders-1 and orders-2",
              "orders-1 was killed",
              "answered by orders-2 after",
              "still in the catalog: true",
              "out of the catalog",
              "0 failed");
    }
  }
}
