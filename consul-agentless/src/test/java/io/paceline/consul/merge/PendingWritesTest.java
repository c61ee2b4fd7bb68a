package io.paceline.consul.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PendingWritesTest {
  private final PendingWrites pending = new PendingWrites();

  private Freshness at(int seconds, String... identities) {
    return pending.update("web", Set.of(identities), nanos(seconds));
  }

  private static long nanos(int seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }

  @Test
  void service_is_stale_from_the_fifth_second_of_a_write_until_it_arrives() {
    assertThat(at(1, "a").isCurrent()).isTrue();
    assertThat(pending.untilNextOverdue(nanos(2))).contains(Duration.ofSeconds(4));

    assertThat(at(6, "a").ageAt(nanos(6))).isEqualTo(Duration.ofSeconds(5));
    assertThat(pending.untilNextOverdue(nanos(6))).isEmpty();

    assertThat(at(7).isCurrent()).isTrue();
    assertThat(at(8, "a").isCurrent()).as("its next write").isTrue();
  }

  @Test
  void service_stays_current_although_some_write_is_always_on_its_way() {
    for (int second = 0; second < 20; second++) {
      assertThat(at(second, "i" + second, "i" + (second + 1)).isCurrent()).isTrue();
    }
  }

  @Test
  void write_that_never_arrives_is_waited_for_once() {
    at(1, "a");
    assertThat(pending.isInFlight("WEB", nanos(3))).isTrue();
    assertThat(pending.isInFlight("db", nanos(3))).isFalse();

    at(6, "a");
    assertThat(pending.isInFlight("web", nanos(6))).isFalse();
  }
}
