package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HangWatchdogTest {
  /** Blocks in a call that ignores interrupts. */
  static final class HungProgram {
    private HungProgram() {}

    public static void main(String[] arguments) {
      new Thread(() -> HangWatchdog.watch(Duration.ofMillis(1))).start();
      new CompletableFuture<>().join();
    }
  }

  @Test
  void a_hung_jvm_prints_its_threads_and_exits(@TempDir Path directory) throws IOException {
    String classPath = System.getProperty("java.class.path");
    var command =
        new ProcessBuilder(ChildProcess.java("-cp", classPath, HungProgram.class.getName()));
    ChildProcess hung = ChildProcess.start(command, directory.resolve("log"));

    assertThat(hung.awaitExit()).isEqualTo(1);
    assertThat(hung.output()).contains("a test has hung", "HungProgram.main");
  }
}
