package io.paceline.gossip.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.gossip.cluster.Metric;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MetricFamilyTest {
  private static final MetricFamily BYTES =
      MetricFamily.counter("x.bytes", "Bytes.").tag("peer").tag("direction", "in", "out");

  @Test
  void values_are_assigned_to_the_tags_in_the_order_of_their_declaration() {
    Map<String, String> tags = Map.of("peer", "b", "direction", "in");
    assertThat(BYTES.of(7, "b", "in"))
        .isEqualTo(Metric.of("x.bytes", "Bytes.", tags, Metric.Kind.COUNTER, 7));
  }

  @Test
  void a_metric_cannot_differ_from_its_declaration() {
    assertThatIllegalArgumentException().isThrownBy(() -> BYTES.of(7, "b"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> BYTES.of(7, "b", "up"))
        .withMessage(
            "x.bytes has the tags {peer=[], direction=[in, out]}, but got the values [b, up]");
  }
}
