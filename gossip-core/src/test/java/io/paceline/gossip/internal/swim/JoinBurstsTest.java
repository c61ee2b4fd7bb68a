package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.address;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.testing.Promise;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A burst of joins triggers an early push/pull. */
class JoinBurstsTest {
  private static final int SPREAD_MILLIS = 1_200; // six gossip intervals on a LAN

  private final TestEngine a = new TestEngine();

  private long exchanges() {
    return a.out.opened.stream().filter(opened -> opened.first() instanceof PushPull).count();
  }

  @Test
  @Promise("M8")
  void a_join_burst_triggers_an_early_push_pull() {
    a.knows("b");
    a.receive(B, alive(1, "c"));
    a.receive(B, alive(1, "d"));
    a.passAcking(SPREAD_MILLIS / 2 - 1);
    assertThat(exchanges()).as("the broadcasts are under way").isZero();
    a.passAcking(SPREAD_MILLIS + 1);
    assertThat(exchanges()).isEqualTo(1);
  }

  @Test
  @Promise("M8")
  void a_burst_of_restarts_at_new_addresses_triggers_an_early_push_pull() {
    a.knows("b", "c", "d");
    a.passAcking(2 * SPREAD_MILLIS);
    a.out.clear();
    Map<String, PeerAddress> moves = Map.of("c", address("x"), "d", address("y"));

    moves.forEach((name, to) -> a.receive(B, new Alive(2, name, to, Bytes.EMPTY, Versions.SERF)));
    a.pass(1_100); // the old addresses do not ack
    moves.values().forEach(a::ackLastPingAt);
    a.pass(2 * SPREAD_MILLIS);

    moves.forEach((name, to) -> assertThat(a.member(name).address()).isEqualTo(to));
    assertThat(exchanges()).isEqualTo(1);
  }

  @Test
  void isolated_joins_trigger_no_push_pull() {
    a.knows("b");
    for (String name : new String[] {"c", "d", "e", "f"}) {
      a.passAcking(SPREAD_MILLIS + 1);
      a.receive(B, alive(1, name));
    }
    a.passAcking(2 * SPREAD_MILLIS);
    assertThat(exchanges()).isZero();
  }

  @Test
  void a_flood_of_names_at_most_doubles_the_push_pulls() {
    a.knows("b");
    int intervals = 20;
    for (int i = 0; i < 10 * 30 * intervals; i++) {
      a.receive(B, alive(1, "x" + i));
      a.passAcking(100);
    }
    // Allow for the initial push/pulls, which back off from 1.2 s to 2.4 s and so on.
    int first = 6;
    assertThat(exchanges()).isBetween((long) intervals / 2, 2L * intervals + first);
  }

  @Test
  @Promise("M8")
  void a_burst_and_an_unknown_pinger_share_one_push_pull() {
    a.knows("b", "c", "d");
    a.receive(address("x"), new Ping(7, "a", "x", address("x")));
    a.passAcking(2 * SPREAD_MILLIS);
    assertThat(exchanges()).isEqualTo(1);
  }
}
