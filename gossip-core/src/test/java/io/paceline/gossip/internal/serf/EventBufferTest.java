package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.SerfMessage.UserEventMessage;
import io.paceline.gossip.internal.serf.EventBuffer.Verdict;
import org.junit.jupiter.api.Test;

class EventBufferTest {
  private final EventBuffer buffer = new EventBuffer();

  private Verdict offer(long lTime, int number, int bytes) {
    UserEventMessage event =
        new UserEventMessage(lTime, "e" + number, Bytes.wrap(new byte[bytes]), false);
    return buffer.offer(event, Math.max(1, lTime + 1), 0);
  }

  @Test
  void a_slot_is_reused_after_512_lamport_times() {
    assertThat(offer(3, 1, 0)).isEqualTo(Verdict.NEW);
    assertThat(offer(3 + 512, 1, 0)).isEqualTo(Verdict.NEW);
    assertThat(buffer.events(0)).hasSize(1);
    assertThat(buffer.events(0).get(0).lTime()).isEqualTo(515);
  }

  @Test
  void the_events_per_lamport_time_are_limited() {
    for (int i = 0; i < EventBuffer.MAX_EVENTS_PER_SLOT; i++) {
      assertThat(offer(3, i, 0)).isEqualTo(Verdict.NEW);
    }
    assertThat(offer(3, 1000, 0)).isEqualTo(Verdict.EXCESS);
    assertThat(offer(3, 0, 0)).isEqualTo(Verdict.DUPLICATE);
  }

  @Test
  void at_the_byte_limit_the_oldest_events_are_evicted_and_become_stale() {
    int bytes = 9000;
    int lTime = 0;
    for (int held = 0; held <= EventBuffer.MAX_BYTES; held += bytes) {
      lTime++;
      assertThat(offer(lTime, 1, bytes)).isEqualTo(Verdict.NEW);
    }
    assertThat(buffer.bytes()).isLessThanOrEqualTo(EventBuffer.MAX_BYTES);
    assertThat(buffer.events(0).get(0).lTime()).isGreaterThan(1);
    assertThat(buffer.offer(new UserEventMessage(1, "e1", Bytes.EMPTY, false), lTime, 0))
        .isEqualTo(Verdict.OLD);
  }

  @Test
  void the_buffer_holds_no_more_events_than_peers_accept_in_a_push_pull() {
    for (int i = 0; i < 2 * EventBuffer.MAX_EVENTS; i++) {
      assertThat(offer(1 + i / 100, i, 0)).isEqualTo(Verdict.NEW);
    }
    assertThat(buffer.events(0).stream().mapToInt(slot -> slot.events().size()).sum())
        .isEqualTo(EventBuffer.MAX_EVENTS);
  }

  @Test
  void a_reused_slot_releases_its_bytes() {
    offer(3, 1, 9000);
    offer(3 + 512, 2, 10);
    assertThat(buffer.bytes()).isEqualTo(12);
  }
}
