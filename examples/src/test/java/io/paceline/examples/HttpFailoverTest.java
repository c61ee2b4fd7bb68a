package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class HttpFailoverTest {
  @TempDir Path directory;

  @Test
  void no_call_fails_after_a_server_process_is_killed() throws IOException {
    try (Shell shell = new Shell(directory, Map.of())) {
      String classPath = System.getProperty("java.class.path");
      assertThat(shell.java("-cp", classPath, HttpFailoverExample.class.getName()).awaitExit(0))
          .containsSubsequence(
              "JDK: 30 calls, answered by [orders-1, orders-2], 0 failed",
              "OkHttp: 30 calls, answered by [orders-1, orders-2], 0 failed",
              "orders-1 was killed",
              "JDK: 30 calls, answered by [orders-2], 0 failed",
              "OkHttp: 30 calls, answered by [orders-2], 0 failed");
    }
  }
}
