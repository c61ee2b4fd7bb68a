package io.paceline.catalog.balancer;

import static io.paceline.catalog.internal.eligibility.Instances.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ChooserMetersTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void events_are_counted_for_each_service_and_not_for_each_instance() {
    ChooserListener meters = new ChooserMeters(registry);
    meters.onEjection(on("a"), CallOutcome.NO_RESPONSE, Duration.ofSeconds(5));
    meters.onRetry(on("a"), on("b"));
    meters.onRetry(on("b"), on("a"));
    meters.onRetryBudgetExhausted(on("a"));

    assertThat(registry.getMeters()).hasSize(3);
    assertThat(counter("paceline.chooser.ejections").count()).isEqualTo(1);
    assertThat(counter("paceline.chooser.ejections").getId().getTag("cause"))
        .isEqualTo("no_response");
    assertThat(counter("paceline.chooser.retries").count()).isEqualTo(2);
    assertThat(counter("paceline.chooser.retries.rejected").count()).isEqualTo(1);
  }

  private Counter counter(String name) {
    return registry.get(name).tag("service", "web").counter();
  }
}
