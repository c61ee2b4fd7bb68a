package io.paceline.simulator.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class ReportTest {
  private final LineChart chart = new LineChart("a < b", Axis.linear("x"), Axis.logarithmic("y"));

  @Test
  void ticks_are_round_and_enclose_the_values() {
    assertThat(Axis.linear("").ticks(new double[] {3, 17})).containsExactly(0, 5, 10, 15, 20);
    assertThat(Axis.logarithmic("").ticks(new double[] {30, 170})).containsExactly(10, 100, 1000);
    assertThat(Axis.logarithmic("").ticks(new double[] {0, 0})).containsExactly(0, 1, 10);
  }

  @Test
  void points_span_the_plot_and_text_is_escaped() {
    chart.add("c & d", 0, 0);
    chart.add("c & d", 2, 10);
    chart.add("c & d", 10, 100);
    assertThat(chart.svg()).contains("85,325 180,185 560,45", "a &lt; b", "c &amp; d");
  }

  @Test
  void a_point_that_cannot_be_drawn_is_rejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> chart.add("a", 1, Double.NaN));
    assertThatIllegalArgumentException().isThrownBy(() -> chart.add("a", -1, 1));
  }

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
