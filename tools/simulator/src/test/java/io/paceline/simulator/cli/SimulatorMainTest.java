package io.paceline.simulator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulatorMainTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  void one_seed_prints_its_plan_hash_and_result() {
    assertThat(run("--seed", "5", "--nodes", "3", "--duration", "20s", "--trace-hash")).isZero();
    assertThat(out.toString(UTF_8).lines())
        .satisfiesExactly(
            plan -> assertThat(plan).startsWith("seed 5: profile "),
            hash -> assertThat(hash).matches("trace hash [0-9a-f]{16}"),
            result -> assertThat(result).startsWith("seed 5 passed: "));
  }

  @Test
  void without_a_seed_a_fresh_one_is_taken() {
    run("--nodes", "2", "--duration", "1s");
    run("--nodes", "2", "--duration", "1s");
    assertThat(out.toString(UTF_8).lines().filter(line -> line.matches("seed \\d+: profile .*")))
        .hasSize(2)
        .doesNotHaveDuplicates();
  }

  @Test
  void a_trace_has_a_line_for_every_packet_with_time_and_node() {
    run("--seed", "5", "--nodes", "3", "--duration", "20s", "--trace");
    assertThat(out.toString(UTF_8))
        .containsPattern("\n +[0-9]+\\.[0-9]{9} n[0-2] <- n[0-2] packet \\[");
  }

  @Test
  void a_range_prints_how_many_passed_and_failed() {
    assertThat(run("--seeds", "3..6", "--nodes", "3", "--duration", "20s", "--threads", "1"))
        .isZero();
    assertThat(out.toString(UTF_8)).startsWith("4 passed, 0 failed");
  }

  @Test
  void life_prints_how_many_deployments_passed_and_failed() {
    assertThat(run("life", "--seeds", "1..2")).isZero();

    assertThat(out.toString(UTF_8)).startsWith("2 passed, 0 failed");
  }

  @Test
  void a_calm_run_has_the_given_size_and_duration() {
    assertThat(run("--calm", "--seed", "1", "--nodes", "7", "--duration", "5m")).isZero();
    assertThat(out.toString(UTF_8))
        .contains("steady: 7 nodes, 300 virtual seconds", "all nodes agree");
  }

  @Test
  void scale_prints_a_row_for_each_size() {
    assertThat(run("scale", "--nodes", "12")).isZero();
    assertThat(out.toString(UTF_8)).contains("| 10 | without |", "| 12 | with |", "| 12 | 0 |");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      --sed 1            | Unknown options: '--sed', '1'
      --seed             | Missing required parameter for option '--seeds'
      --seed x           | requires a number, got "x"
      --seeds 5..4       | 4 must not be below 5
      --nodes 0          | '--nodes': must be 1 to 1000000, got 0
      lifeguard --calm   | Unknown option: '--calm'
      --seed 5 lifeguard | options must follow the command
      scale --nodes 9    | --nodes must be at least 10 for scale, got 9
      """)
  void wrong_usage_is_named_and_has_its_own_exit_code(String arguments, String message) {
    assertThat(run(arguments.split(" "))).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains(message);
  }

  @Test
  void each_command_has_its_help() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString(UTF_8)).startsWith("Usage: ").doesNotContain("--reduced");
    assertThat(run("lifeguard", "--help")).isZero();
    assertThat(out.toString(UTF_8)).contains("--reduced");
  }

  private int run(String... arguments) {
    return new SimulatorMain(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8))
        .execute(arguments);
  }
}
