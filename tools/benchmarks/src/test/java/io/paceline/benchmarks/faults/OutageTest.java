package io.paceline.benchmarks.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ProcessorWait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutageTest {
  @Test
  void each_simulated_survivor_detects_each_victim_after_a_suspicion() {
    for (Outage outage : Outage.ALL) {
      assertThat(outage.simulate(10, 1).seconds())
          .hasSize(8 * 2)
          .allMatch(seconds -> seconds > 4 && seconds < 30);
    }
  }

  @Test
  void missing_and_false_reports_are_not_hidden() {
    Detections detections = new Detections(2);
    detections.onStopped("victim", 1_000_000_000L);
    detections.onFailed("a", "victim", 6_000_000_000L);
    detections.onFailed("a", "b", 7_000_000_000L);
    assertThat(detections.seconds()).containsExactly(5.0, Double.POSITIVE_INFINITY);
    assertThat(detections.falseFailures()).isOne();
  }

  @Test
  void only_new_waiting_for_the_processor_counts(@TempDir Path process) throws IOException {
    Path schedstat = Files.createDirectories(process.resolve("task/7")).resolve("schedstat");
    Files.writeString(schedstat, "100 500 3\n");
    ProcessorWait wait = new ProcessorWait(List.of(process));
    Files.writeString(schedstat, "900 500 4\n");
    assertThat(wait.share()).isZero();
    Files.writeString(schedstat, "900 800 4\n");
    assertThat(wait.share()).isPositive();
  }
}
