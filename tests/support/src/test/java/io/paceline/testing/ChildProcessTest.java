package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessTest {
  @TempDir Path directory;

  /** Prints one line each to stdout and stderr, then exits when stdin is closed. */
  static final class Talker {
    private Talker() {}

    public static void main(String[] arguments) throws IOException {
      System.out.println("result");
      System.err.println("waiting");
      System.in.readAllBytes();
      System.exit(3);
    }
  }

  private static ProcessBuilder talker() {
    String classPath = System.getProperty("java.class.path");
    return new ProcessBuilder(ChildProcess.java("-cp", classPath, Talker.class.getName()));
  }

  @Test
  void a_wait_fails_with_the_log_when_the_process_ends() throws IOException {
    ChildProcess talker = ChildProcess.start(talker(), directory.resolve("log"));
    talker.awaitOutput("waiting").closeInput();

    assertThatIllegalStateException()
        .isThrownBy(() -> talker.awaitOutput("never"))
        .withMessageContainingAll("ended while waiting for \"never\"", "result\nwaiting");
    assertThat(talker.awaitExit()).isEqualTo(3);
  }

  @Test
  void a_reader_gets_the_lines_of_each_start_and_the_log_gets_the_rest() throws IOException {
    List<String> results = new CopyOnWriteArrayList<>();
    ChildProcess talker =
        ChildProcess.start(
            talker(), directory.resolve("log"), line -> line.equals("result") && results.add(line));
    talker.awaitOutput("waiting").kill();
    talker.startAgain();
    talker.awaitOutput("waiting").kill();

    assertThat(results).hasSize(2);
    assertThat(talker.output()).doesNotContain("result");
  }
}
