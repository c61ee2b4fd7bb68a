package io.paceline.gossip.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SuspicionHistoryTest {
  private final SuspicionHistory log = new SuspicionHistory("living"::equals);

  @Test
  void only_the_latest_entries_of_a_member_are_kept() {
    for (int i = 0; i < SuspicionHistory.MAX_EVENTS_PER_MEMBER + 5; i++) {
      log.add("b", suspected(i));
    }
    assertThat(log.of("b")).hasSize(SuspicionHistory.MAX_EVENTS_PER_MEMBER);
    assertThat(log.of("b").get(0).incarnation()).isEqualTo(5);
  }

  @Test
  void the_failed_probes_of_a_long_suspicion_do_not_evict_its_beginning() {
    log.add("b", suspected(1));
    for (long nanos = 1; nanos <= 300; nanos++) {
      log.add("b", new SuspicionRecord(nanos, SuspicionEvent.Kind.PROBE_FAILED, 1, "", ""));
    }
    assertThat(log.of("b")).extracting(SuspicionRecord::atNanos).containsExactly(0L, 1L, 300L);
  }

  @Test
  void the_least_recently_suspected_members_are_evicted_first() {
    log.add("first", suspected(1));
    log.add("second", suspected(1));
    log.add("first", suspected(2));
    for (int i = 0; i < SuspicionHistory.MAX_MEMBERS - 1; i++) {
      log.add("m" + i, suspected(1));
    }
    assertThat(log.of("second")).isEmpty();
    assertThat(log.of("first")).hasSize(2);
  }

  @Test
  void former_members_are_forgotten_before_those_that_are_alive() {
    log.add("living", suspected(1));
    for (int i = 0; i < 3 * SuspicionHistory.MAX_MEMBERS; i++) {
      log.add("former" + i, suspected(1));
    }
    assertThat(log.of("living")).hasSize(1);
    assertThat(log.of("former0")).isEmpty();
  }

  private static SuspicionRecord suspected(long incarnation) {
    return new SuspicionRecord(0, SuspicionEvent.Kind.SUSPECTED, incarnation, "c", "");
  }
}
