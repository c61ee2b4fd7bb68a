package io.paceline.simulator.scale;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScaleReportTest {
  @Test
  void the_tables_have_rows_for_both_phases_and_no_false_failure() {
    ScaleReport report = new ScaleReport();
    report.add(new ScaleRun(1, 12).run(), 24_000_000);
    assertThat(report.tables())
        .contains("| 12 | without |", "| 12 | with |", "| 12 | 0 | 24 | 2,000 |");
  }
}
