package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HashRingExampleTest {
  @Test
  void only_the_keys_of_a_killed_member_move(@TempDir Path directory) throws IOException {
    try (Shell shell = new Shell(directory, Map.of())) {
      String classPath = System.getProperty("java.class.path");
      assertThat(shell.java("-cp", classPath, HashRingExample.class.getName()).awaitExit(0))
          .containsSubsequence(
              "Three members: [apple=c, cherry=a, fig=a, lemon=b, mango=c, pear=c]",
              "After c is killed: [apple=a, cherry=a, fig=a, lemon=b, mango=a, pear=b]");
    }
  }
}
