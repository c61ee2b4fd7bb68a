package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.UserEvent;
import io.paceline.gossip.internal.message.SerfMessage.SerfState;
import io.paceline.gossip.internal.message.SerfMessage.SerfState.Event;
import io.paceline.gossip.internal.message.SerfMessage.SerfState.EventsAt;
import io.paceline.gossip.internal.message.SerfMessage.UserEventMessage;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.swim.SwimView.PushPullOutcome;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UserEventsTest {
  private static final Bytes PAYLOAD = Bytes.utf8("v2");

  private final TestSerf a = new TestSerf().knows("b");

  private static UserEventMessage event(long lTime, String name) {
    return new UserEventMessage(lTime, name, PAYLOAD, false);
  }

  @Test
  void an_event_that_is_fired_is_delivered_here_and_spread() {
    a.serf.fireEvent(a.nowNanos, 0, "deploy", PAYLOAD);
    assertThat(a.events.userEvents).containsExactly(UserEvent.of(1, "deploy", PAYLOAD));
    assertThat(a.broadcasts()).containsExactly(event(1, "deploy"));
    assertThat(a.localState().eventLTime()).isEqualTo(2);
  }

  @Test
  void an_event_of_a_peer_is_delivered_once_and_rebroadcast_byte_for_byte() {
    Bytes body = SerfCodec.encode(event(9, "deploy"));
    a.receive(body);
    a.receive(body);
    assertThat(a.events.userEventNames()).containsExactly("deploy");
    assertThat(a.broadcasts()).containsExactly(event(9, "deploy"));
    a.receive(body);
    assertThat(a.serf.hasBroadcasts()).isFalse();
    assertThat(a.localState().eventLTime()).isEqualTo(10);
  }

  @Test
  void events_with_the_same_lamport_time_are_distinguished_by_name_and_payload() {
    a.receive(event(9, "deploy"));
    a.receive(event(9, "drain"));
    a.receive(new UserEventMessage(9, "deploy", Bytes.utf8("v3"), false));
    assertThat(a.events.userEventNames()).containsExactly("deploy", "drain", "deploy");
  }

  @Test
  void an_event_that_is_too_old_to_deduplicate_is_rejected() {
    a.receive(event(2000, "new"));
    a.receive(event(2001 - 513, "old"));
    a.receive(event(2001 - 512, "just not old"));
    assertThat(a.events.userEventNames()).containsExactly("new", "just not old");
    assertThat(a.serf.drops().count(SerfDrop.OLD)).isEqualTo(1);
  }

  @Test
  void an_event_with_an_implausible_lamport_time_is_dropped() {
    a.receive(event(-1, "forged"));
    assertThat(a.events.userEvents).isEmpty();
    assertThat(a.localState().eventLTime()).isEqualTo(1);
  }

  @Test
  void an_event_that_is_too_large_is_rejected_where_it_is_fired() {
    Bytes large = Bytes.wrap(new byte[500]);
    assertThatThrownBy(() -> a.serf.fireEvent(a.nowNanos, 0, "deploy", large))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at most 512");
    assertThat(a.events.userEvents).isEmpty();
    assertThat(a.serf.hasBroadcasts()).isFalse();
    assertThat(a.localState().eventLTime()).isEqualTo(1);
  }

  @Test
  void a_large_event_that_came_by_stream_is_delivered_but_not_rebroadcast() {
    a.receive(new UserEventMessage(3, "large", Bytes.wrap(new byte[8000]), false));
    a.receive(new UserEventMessage(4, "too large", Bytes.wrap(new byte[9300]), false));
    assertThat(a.events.userEventNames()).containsExactly("large");
    assertThat(a.serf.hasBroadcasts()).isFalse();
  }

  // ---- pacing ----

  private void fire(int count) {
    for (int i = 0; i < count; i++) {
      a.serf.fireEvent(a.nowNanos, i, "deploy", PAYLOAD);
    }
  }

  @Test
  @Promise("M20")
  void events_wait_for_room_in_the_broadcast_queue_and_too_many_are_rejected() {
    fire(EventSender.WINDOW + EventSender.MAX_WAITING_EVENTS);
    assertThatThrownBy(() -> fire(1)).isInstanceOf(IllegalStateException.class);
    a.pass(Duration.ofSeconds(1));
    assertThat(a.events.eventsSent).hasSize(EventSender.WINDOW);
    assertThat(a.sentTo(TestSerf.B)).containsExactlyInAnyOrderElementsOf(a.broadcasts());

    a.pass(Duration.ofSeconds(1));
    assertThat(a.events.eventsSent).hasSize(2 * EventSender.WINDOW).isSorted();
  }

  @Test
  void a_burst_from_a_peer_leaves_room_for_one_local_event() {
    for (int i = 1; i <= 2 * EventSender.WINDOW; i++) {
      a.receive(event(i, "burst"));
    }
    fire(2);
    assertThat(a.events.eventsSent).containsExactly(0L);
  }

  @Test
  void events_do_not_wait_once_the_last_peer_has_failed() {
    fire(1_000);
    a.swim.down(a.nowNanos, "b", SwimState.DEAD);
    a.pass(Duration.ofSeconds(1));
    assertThat(a.events.userEvents).hasSize(1_000);
  }

  // ---- push/pull ----

  private static SerfState state(long eventLTime, EventsAt... events) {
    return new SerfState(1, Map.of(), List.of(), eventLTime, List.of(events), 1);
  }

  /** Returns an event as Serf lists it, without an age. */
  private static EventsAt at(long lTime, String name) {
    return aged(lTime, name, 0);
  }

  private static EventsAt aged(long lTime, String name, long ageMillis) {
    return new EventsAt(lTime, List.of(new Event(name, PAYLOAD, ageMillis)));
  }

  @Test
  @Promise("M21")
  void events_from_before_the_start_are_passed_on_but_never_delivered() {
    a.merge(state(1), true); // another seed that has just restarted
    a.pass(Duration.ofSeconds(5));
    a.merge(state(10, aged(7, "before", 5_100), aged(8, "after", 4_900)), true);
    a.merge(state(10, aged(9, "forged", Long.MAX_VALUE)), false);
    a.receive(event(7, "before"));
    assertThat(a.events.userEventNames()).containsExactly("after");
    assertThat(a.localState().events()).contains(aged(7, "before", 5_101));
  }

  @Test
  @Promise("M21")
  void the_history_of_a_serf_agent_is_skipped_even_if_it_dialed() {
    a.merge(state(10, at(9, "before")), true);
    a.merge(state(11, at(8, "also before"), at(10, "after")), false);
    assertThat(a.events.userEventNames()).containsExactly("after");
  }

  @Test
  @Promise("M21")
  void events_wait_while_the_member_loads_and_then_get_the_clock_of_the_cluster() {
    a.serf.setLoading(true);
    fire(1);
    a.pass(Duration.ofSeconds(1));
    assertThat(a.events.eventsSent).isEmpty();

    a.merge(state(600), true);
    a.serf.setLoading(false);
    a.pass(Duration.ofSeconds(1));
    assertThat(a.broadcasts()).containsExactly(event(600, "deploy"));
  }

  @Test
  void recent_events_are_handed_to_peers_oldest_first() {
    a.receive(event(9, "second"));
    a.receive(event(4, "first"));
    assertThat(a.localState().events()).containsExactly(aged(4, "first", 1), aged(9, "second", 1));
  }

  @Test
  void events_that_a_peer_remembers_are_delivered_but_not_rebroadcast() {
    a.merge(state(1), true);
    a.merge(state(10, at(4, "first"), at(9, "second")), false);
    assertThat(a.events.userEventNames()).containsExactly("first", "second");
    assertThat(a.serf.hasBroadcasts()).isFalse();
    assertThat(a.localState().eventLTime()).isEqualTo(10);
  }

  @Test
  void events_from_before_the_join_are_ignored() {
    a.serf.join(a.nowNanos, TestSerf.B, PushPullOutcome.IGNORED);
    a.merge(state(10, at(4, "first"), at(9, "second")), true);
    a.swim.lastPushPull.accept(a.nowNanos, Optional.empty(), List.of());
    a.receive(event(9, "second"));
    a.receive(event(10, "third"));
    assertThat(a.events.userEventNames()).containsExactly("third");
  }

  @Test
  void events_of_the_other_half_of_a_partition_are_delivered_when_it_reconnects() {
    a.merge(state(1), true);
    a.merge(state(10, at(9, "meanwhile")), true);
    assertThat(a.events.userEventNames()).containsExactly("meanwhile");
  }

  @Test
  void events_that_serf_allows_to_be_coalesced_are_all_delivered_at_once() {
    a.receive(new UserEventMessage(5, "deploy", PAYLOAD, true));
    a.receive(new UserEventMessage(6, "deploy", PAYLOAD, true));
    assertThat(a.events.userEventNames()).containsExactly("deploy", "deploy");
  }
}
