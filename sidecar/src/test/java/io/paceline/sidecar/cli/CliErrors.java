package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.agent.PacelineJar.Result;
import java.util.ArrayList;
import java.util.List;

/** Helpers for the tests of commands that fail. */
public final class CliErrors {
  private static final String[] DEFAULTS = {
    "--node", "x", "--bind", "127.0.0.1:0", "--dns", "127.0.0.1:0", "--http", "127.0.0.1:0"
  };

  private CliErrors() {}

  /** Returns the arguments of an agent on free ports, with one option added or replaced. */
  public static List<String> agentArguments(String option, String value) {
    List<String> words = new ArrayList<>(List.of("agent"));
    for (int i = 0; i < DEFAULTS.length; i += 2) {
      if (!DEFAULTS[i].equals(option)) {
        words.addAll(List.of(DEFAULTS[i], DEFAULTS[i + 1]));
      }
    }
    words.addAll(List.of(option, value));
    return words;
  }

  /** Asserts the exit code, and that the command printed the reason as a one-line error. */
  public static void assertFailure(Result result, int exitCode, String reason) {
    assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
    List<String> message =
        result.err().lines().filter(line -> line.startsWith("paceline: ")).toList();
    assertThat(message).as(result.err()).hasSize(1);
    assertThat(message.get(0)).contains(reason);
    assertThat(result.err()).doesNotContain("\tat ");
    assertThat(result.out()).isEmpty();
  }
}
