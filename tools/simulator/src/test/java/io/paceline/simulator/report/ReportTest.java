package io.paceline.simulator.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class ReportTest {
  @Test
  void a_table_has_a_cell_for_each_heading() {
    MarkdownTable table = new MarkdownTable("a", "b");
    table.row(MarkdownTable.number(1234.56, 1), MarkdownTable.number(Double.NaN, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> table.row("c"));
    assertThat(table).hasToString("| a | b |\n|---|---|\n| 1,234.6 | - |\n");
  }

  @Test
  void quantiles_are_measured_values() {
    Samples samples = Samples.of(DoubleStream.of(5, 1, 3));
    assertThat(DoubleStream.of(0, 0.5, 0.75).map(samples::quantile)).containsExactly(1.0, 3.0, 5.0);
    assertThat(samples.deviation()).isEqualTo(2);
    assertThat(Samples.of(DoubleStream.empty()).median()).isNaN();
  }
}
