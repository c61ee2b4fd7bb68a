package io.paceline.catalog.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A check's builder validates its settings and builds immutable checks. */
class HealthCheckBuilderTest {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final HealthCheck callback = HealthCheck.callback(() -> CheckResult.PASSING).build();

  @Test
  void settings_out_of_range_are_refused_with_the_rule() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().interval(Duration.ofMillis(99)))
        .withMessageContaining("PT0.1S");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().timeout(Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> callback.toBuilder().jitterPercent(51));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().failuresBeforeCritical(0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().successesBeforePassing(1_001));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> callback.toBuilder().deregisterAfter(Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> callback.toBuilder().id(""));
    assertThatIllegalArgumentException().isThrownBy(() -> HealthCheck.tcp("localhost", 0).build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> HealthCheck.http("file:///etc/passwd").build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> HealthCheck.grpc("localhost", 1, "x".repeat(256)).build());
  }

  @Test
  void builders_do_not_change_a_check_that_was_built() {
    HealthCheck.Builder builder = HealthCheck.ttl(INTERVAL).id("a");
    HealthCheck check = builder.build();
    builder.id("b");
    assertThat(check.toBuilder().id("c").build().interval()).isEqualTo(INTERVAL);
    assertThat(check.id()).isEqualTo("a");
  }
}
