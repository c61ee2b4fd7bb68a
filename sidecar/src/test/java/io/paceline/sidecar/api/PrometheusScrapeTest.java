package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.cluster.Metric.Kind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PrometheusScrapeTest {
  @Test
  void buckets_and_their_sum_are_one_histogram_in_seconds() {
    List<Metric> metrics =
        List.of(
            Metric.of("x.trip", "What it means.", Map.of("le", "0.25"), Kind.BUCKET, 1),
            Metric.of("x.trip", "What it means.", Map.of("le", "+Inf"), Kind.BUCKET, 3),
            Metric.of("x.trip", "What it means.", Map.of(), Kind.SUM_NANOS, 2_500_000_001L));
    assertThat(PrometheusScrape.reply("n", metrics).body().utf8().lines())
        .containsExactly(
            "# HELP x_trip_seconds What it means.",
            "# TYPE x_trip_seconds histogram",
            "x_trip_seconds_bucket{node=\"n\",le=\"0.25\"} 1",
            "x_trip_seconds_bucket{node=\"n\",le=\"+Inf\"} 3",
            "x_trip_seconds_count{node=\"n\"} 3",
            "x_trip_seconds_sum{node=\"n\"} 2.500000001");
  }

  @Test
  void counters_end_in_total_and_labels_are_escaped() {
    List<Metric> metrics =
        List.of(
            Metric.of("x.count", "What it means.", Map.of("kind", "a\"b"), Kind.COUNTER, 7),
            Metric.of("x.now", "What it means.", Map.of(), Kind.GAUGE, -1));
    assertThat(PrometheusScrape.reply("n", metrics).body().utf8().lines())
        .contains("# TYPE x_count_total counter", "x_count_total{kind=\"a\\\"b\",node=\"n\"} 7.0")
        .contains("# TYPE x_now gauge", "x_now{node=\"n\"} -1.0");
  }

  @Test
  void durations_are_in_seconds_and_target_info_is_a_gauge() {
    List<Metric> metrics =
        List.of(
            Metric.of("x.cpu", "What it means.", Map.of(), Kind.COUNTER_NANOS, 250_000_000),
            Metric.of("target.info", "What it means.", Map.of("a", "b"), Kind.GAUGE, 1));

    assertThat(PrometheusScrape.reply("n", metrics).body().utf8().lines())
        .contains("x_cpu_seconds_total{node=\"n\"} 0.25")
        .contains("# TYPE target_info gauge", "target_info{a=\"b\",node=\"n\"} 1");
  }
}
