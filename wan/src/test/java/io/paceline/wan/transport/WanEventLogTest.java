package io.paceline.wan.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.transport.Faults;
import io.paceline.testing.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WanEventLogTest {
  @Test
  @Promise("L6")
  void a_flood_of_events_is_counted_and_later_ones_are_logged_again() {
    List<String> lines = new ArrayList<>();
    Faults faults = new Faults(WanEventLogTest.class);
    WanEventLog events = new WanEventLog(lines::add, faults);

    for (int i = 0; i < WanEventLog.BURST + 1_000; i++) {
      events.log(0, "route changed");
    }
    assertThat(lines).hasSize(WanEventLog.BURST);
    assertThat(faults.counts().values()).containsExactly(1_000L);

    events.log(SECONDS.toNanos(6), "linked");
    events.log(SECONDS.toNanos(6), "unlinked");
    assertThat(lines).last().isEqualTo("linked");
  }
}
