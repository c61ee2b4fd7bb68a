package io.paceline.benchmarks.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class OptionsTest {
  @Test
  void a_comparison_has_fewer_trials_by_default() {
    assertThat(Options.parse("--jar=j", "--serf=s").plan()).hasSize(30 * Rows.ALL.size());
    assertThat(Options.parse("--jar=j", "--serf=s", "--compare=30,60").trials()).isEqualTo(3);
  }

  @Test
  void named_rows_replace_all_rows() {
    assertThat(Options.parse("--jar=j", "--serf=s", "--rows=kill,pause-3s").rows)
        .extracting(Row::name)
        .containsExactly("kill", "pause-3s");
    assertThatThrownBy(() -> Options.parse("--jar=j", "--serf=s", "--rows=zork"))
        .hasMessageContaining("no row zork");
  }

  @Test
  void the_last_of_repeated_options_applies() {
    Options options = Options.parse("--jar=j", "--serf=s", "--results=a", "--results=b");
    assertThat(options.logs()).isEqualTo(Path.of("b.logs").toAbsolutePath());
  }
}
