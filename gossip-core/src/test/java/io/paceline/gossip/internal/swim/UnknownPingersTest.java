package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.address;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.testing.Promise;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a node handles pings from unknown members. */
class UnknownPingersTest {
  private static final PeerAddress X = address("x");
  private static final long GRACE_MILLIS = 1_000; // five gossip intervals on a LAN
  // Long enough for pending broadcasts to drain, so that none are piggybacked on acks.
  private static final long BROADCAST_MILLIS = 2_000;

  private final TestEngine a = new TestEngine();

  /**
   * Adds a member and waits, so that later joins do not count as a burst and trigger an unrelated
   * push/pull.
   */
  @BeforeEach
  void add_a_known_member() {
    a.knows("b");
    a.passAcking(BROADCAST_MILLIS);
  }

  private void probedBy(String name) {
    a.receive(address(name), new Ping(7, "a", name, address(name)));
  }

  /** Returns the target address of each push/pull so far. */
  private List<PeerAddress> asked() {
    return a.out.opened.stream()
        .filter(opened -> opened.first() instanceof PushPull)
        .map(RecordingOutbox.Opened::to)
        .toList();
  }

  @Test
  @Promise({"L3", "M8"})
  void an_unknown_pinger_triggers_a_push_pull_with_a_known_member() {
    probedBy("x");
    a.passAcking(GRACE_MILLIS - 1);
    assertThat(asked()).as("the broadcast may be in flight").isEmpty();
    a.passAcking(1);
    assertThat(asked()).containsExactly(B);
  }

  @Test
  void no_push_pull_starts_if_the_broadcast_arrives_in_time() {
    probedBy("x");
    a.receive(B, alive(1, "x"));
    a.passAcking(2 * GRACE_MILLIS);
    assertThat(asked()).isEmpty();
  }

  @Test
  void a_known_sender_or_a_ping_without_a_name_triggers_no_push_pull() {
    probedBy("b");
    a.receive(X, new Ping(7, "", "x", X));
    a.receive(X, new Ping(7, "a", "", null));
    a.passAcking(2 * GRACE_MILLIS);
    assertThat(asked()).isEmpty();
  }

  @Test
  @Promise({"L3", "M8"})
  void forged_pings_at_most_double_the_push_pulls() {
    int intervals = 20;
    for (int i = 0; i < 10 * 30 * intervals; i++) {
      probedBy("x");
      a.passAcking(100);
    }
    // Allow for the initial push/pulls, which are 1, 2, 4, 8 and 16 seconds apart.
    int first = 5;
    assertThat(asked()).hasSizeBetween(intervals + first, 2 * intervals + first);
  }

  @Test
  void the_backoff_is_reset_once_an_unknown_pinger_is_found() {
    probedBy("x");
    a.passAcking(GRACE_MILLIS);
    a.receive(B, alive(1, "x"));
    a.passAcking(GRACE_MILLIS);
    a.out.clear();
    probedBy("y");
    a.passAcking(GRACE_MILLIS);
    assertThat(asked()).hasSize(1);
  }

  @Test
  void a_dead_pinger_is_notified_and_can_refute() {
    a.knows("x");
    a.learnsOfDeath(3, "x");
    a.passAcking(BROADCAST_MILLIS);
    a.out.clear();
    probedBy("x");
    assertThat(a.out.messagesTo(X, Dead.class)).containsExactly(new Dead(3, "x", "a"));

    TestEngine x = new TestEngine("x", SwimConfig.lan(), 1).knows("a");
    x.receive(TestEngine.A, new Dead(3, "x", "a"));
    x.pass(200);
    assertThat(x.out.messages(Alive.class)).extracting(Alive::incarnation).contains(4L);
  }

  @Test
  void a_left_pinger_is_notified_that_it_left() {
    a.knows("x");
    a.receive(B, new Dead(3, "x", "x"));
    a.passAcking(BROADCAST_MILLIS);
    a.out.clear();
    probedBy("x");
    assertThat(a.out.messagesTo(X, Dead.class)).containsExactly(new Dead(3, "x", "x"));
  }

  @Test
  void other_senders_are_not_notified_and_notifications_are_rate_limited() {
    a.knows("x");
    a.learnsOfDeath(3, "x");
    a.passAcking(BROADCAST_MILLIS);
    a.out.clear();
    a.receive(address("z"), new Ping(7, "a", "x", X));
    assertThat(a.out.messages(Dead.class)).isEmpty();
    for (int i = 0; i < 100; i++) {
      probedBy("x");
    }
    assertThat(a.out.messagesTo(X, Dead.class)).hasSize(16);
  }
}
