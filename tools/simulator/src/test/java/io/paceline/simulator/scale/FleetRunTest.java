package io.paceline.simulator.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FleetRunTest {
  @Test
  @Extended
  void when_a_tenth_is_replaced_at_once_every_leave_finishes_and_none_is_taken_for_a_failure() {
    FleetRun.Rollout rollout = new FleetRun(1, 400).rollout(1);

    assertThat(rollout.failed()).isZero();
    assertThat(rollout.slowestStop()).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  @Promise("S3")
  void the_owner_sends_a_large_drain_to_few_members_itself() {
    long changeBytes = 30 * 370;

    assertThat(new FleetRun(1, 50).drainBytes(30)).isLessThan(8 * changeBytes);
  }

  @Test
  @Promise("M17")
  void former_members_add_little_to_the_idle_traffic() {
    assertThat(new FleetRun(1, 5).idleGrowth(150)).isLessThan(1.5);
  }
}
