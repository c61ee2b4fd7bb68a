package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.message.SerfMessage.QueryResponse;
import io.paceline.gossip.internal.message.SerfMessage.Relay;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueriesTest {
  private static final Bytes QUESTION = Bytes.utf8("load?");
  private static final Bytes ANSWER = Bytes.utf8("0.7");

  private final TestSerf a = new TestSerf().knows("b", "c");

  /** Builds a query from b, with fields that a test can override. */
  private static final class Asked {
    long lTime = 5;
    PeerAddress source = TestSerf.B;
    List<Bytes> filters = List.of();
    long flags = 0;
    int relayFactor = 0;
    Duration timeout = Duration.ofSeconds(3);
    String name = "load";

    QueryMessage message() {
      return new QueryMessage(
          lTime, 77, source, "b", filters, flags, relayFactor, timeout.toNanos(), name, QUESTION);
    }
  }

  private final Asked asked = new Asked();

  private static QueryResponse response(QueryMessage query, String from, boolean ack) {
    long flags = ack ? QueryResponse.FLAG_ACK : 0;
    return new QueryResponse(query.lTime(), query.id(), from, flags, ack ? Bytes.EMPTY : ANSWER);
  }

  // ---- responding to queries ----

  @Test
  void a_query_is_acked_immediately_on_request() {
    asked.flags = QueryMessage.FLAG_ACK;
    a.receive(asked.message());
    assertThat(a.sentTo(TestSerf.B)).containsExactly(response(asked.message(), "a", true));
  }

  @Test
  void a_query_is_handled_once_and_rebroadcast_byte_for_byte() {
    asked.flags = QueryMessage.FLAG_ACK;
    Bytes body = SerfCodec.encode(asked.message());
    a.receive(body);
    a.receive(body);
    assertThat(a.swim.sent).hasSize(1);
    assertThat(a.broadcasts()).containsExactly(asked.message());
    a.receive(body);
    assertThat(a.serf.hasBroadcasts()).isFalse();
  }

  @Test
  void a_query_with_filters_is_rebroadcast_but_not_answered() {
    asked.name = "_serf_list-keys";
    asked.flags = QueryMessage.FLAG_ACK;
    asked.filters = List.of(Bytes.wrap(HexFormat.of().parseHex("0091a163"))); // only node c
    a.receive(asked.message());
    assertThat(a.swim.sent).isEmpty();
    assertThat(a.broadcasts()).containsExactly(asked.message());
  }

  @Test
  void a_query_with_the_no_broadcast_flag_is_not_rebroadcast() {
    asked.flags = QueryMessage.FLAG_NO_BROADCAST | QueryMessage.FLAG_ACK;
    a.receive(asked.message());
    assertThat(a.swim.sent).hasSize(1);
    assertThat(a.serf.hasBroadcasts()).isFalse();
  }

  @Test
  void a_query_that_is_too_old_to_deduplicate_is_ignored() {
    asked.flags = QueryMessage.FLAG_ACK;
    asked.lTime = 2000;
    a.receive(asked.message());
    asked.lTime = 2001 - 513;
    a.receive(asked.message());
    assertThat(a.swim.sent).hasSize(1);
  }

  @Test
  void nothing_is_sent_to_an_address_that_belongs_to_no_member() {
    asked.source = TestSerf.address("x");
    asked.flags = QueryMessage.FLAG_ACK;
    a.receive(asked.message());
    assertThat(a.swim.sent).isEmpty();
    assertThat(a.serf.drops().count(SerfDrop.NON_MEMBER)).isEqualTo(1);
  }

  @Test
  void serfs_ping_query_is_only_acked() {
    asked.name = "_serf_ping";
    asked.flags = QueryMessage.FLAG_ACK;
    a.receive(asked.message());
    assertThat(a.sentTo(TestSerf.B)).containsExactly(response(asked.message(), "a", true));
  }

  @Test
  void an_applications_query_is_rebroadcast_but_not_answered() {
    a.receive(asked.message());
    assertThat(a.swim.sent).isEmpty();
    assertThat(a.broadcasts()).containsExactly(asked.message());
  }

  // ---- relays ----

  @Test
  void a_response_is_also_relayed_on_request() {
    asked.flags = QueryMessage.FLAG_ACK;
    asked.relayFactor = 2;
    a.receive(asked.message());
    QueryResponse ack = response(asked.message(), "a", true);
    Relay relay = new Relay(TestSerf.B, "b", SerfCodec.encode(ack));
    assertThat(a.sentTo(TestSerf.B)).as("straight, and by the asker itself").contains(ack, relay);
    assertThat(a.sentTo(TestSerf.C)).containsExactly(relay);
  }

  @Test
  void relays_are_alive_members_that_support_relaying() {
    a.swim.up(0, "d", Bytes.EMPTY, new Versions(1, 4, 2, 2, 5, 5));
    a.swim.down(0, "b", SwimState.DEAD);
    asked.flags = QueryMessage.FLAG_ACK;
    asked.relayFactor = 2;
    a.receive(asked.message());
    assertThat(a.sentTo(TestSerf.address("d"))).isEmpty();
    assertThat(a.sentTo(TestSerf.B)).hasSize(1);
    assertThat(a.sentTo(TestSerf.C)).hasSize(1);
  }

  @Test
  void a_cluster_too_small_for_relays_uses_none() {
    asked.flags = QueryMessage.FLAG_ACK;
    asked.relayFactor = 3;
    a.receive(asked.message());
    assertThat(a.swim.sent).hasSize(1);
  }

  @Test
  void a_relay_forwards_only_to_members() {
    Bytes body = SerfCodec.encode(response(asked.message(), "c", false));
    a.receive(new Relay(TestSerf.B, "b", body));
    a.receive(new Relay(TestSerf.address("x"), "b", body));
    a.receive(new Relay(TestSerf.B, "b", Bytes.wrap(new byte[1025])));
    assertThat(a.swim.sent).containsExactly(new FakeSwim.Sent(TestSerf.B, body));
  }

  // ---- sending queries ----

  private final List<KeyringReport> reports = new ArrayList<>();

  private void listKeys() {
    a.serf.operateKeys(a.nowNanos, KeyOperation.LIST, Bytes.EMPTY, reports::add);
  }

  private QueryMessage ask() {
    listKeys();
    return (QueryMessage) a.broadcasts().get(0);
  }

  @Test
  void a_query_is_broadcast_with_the_local_address_for_responses() {
    QueryMessage query = ask();
    assertThat(query.lTime()).isEqualTo(1);
    assertThat(query.source()).isEqualTo(TestSerf.A);
    assertThat(query.sourceNode()).isEqualTo("a");
    assertThat(query.flags()).isZero();
    assertThat(query.id()).isBetween(0L, (1L << 31) - 1);
    assertThat(a.localState().queryLTime()).isEqualTo(2);
  }

  @Test
  void the_timeout_gives_gossip_the_time_to_reach_all_members() {
    assertThat(ask().timeoutNanos()).isEqualTo(Duration.ofMillis(3200).toNanos());
    for (char name = 'd'; name < 'k'; name++) {
      // Grow the cluster to ten members.
      a.up(String.valueOf(name));
    }
    listKeys();
    a.pass(Duration.ofMillis(3200));
    assertThat(reports).hasSize(1);
    a.pass(Duration.ofMillis(3200));
    assertThat(reports).hasSize(2);
  }

  @Test
  void responses_count_once_for_each_member_and_acks_do_not_count() {
    QueryMessage query = ask();
    a.receive(response(query, "b", false));
    a.receive(response(query, "b", false));
    a.receive(response(query, "c", true));
    assertThat(reports).isEmpty();

    a.receive(response(query, "c", false));
    assertThat(reports.get(0).responded()).containsExactly("a", "b", "c");
  }

  @Test
  @Promise("M22")
  void after_half_of_its_timeout_a_query_is_resent_once_to_members_that_have_not_replied() {
    a.up("d");
    QueryMessage query = ask();
    a.receive(response(query, "b", false));
    a.receive(response(query, "d", false));
    a.pass(Duration.ofMillis(1599));
    assertThat(a.swim.sent).isEmpty();

    a.pass(Duration.ofSeconds(4));
    assertThat(a.swim.sent).hasSize(1);
    assertThat((QueryMessage) a.sentTo(TestSerf.C).get(0))
        .returns(query.lTime(), QueryMessage::lTime)
        .returns(query.id(), QueryMessage::id)
        .returns(QueryMessage.FLAG_NO_BROADCAST, QueryMessage::flags);
  }

  @Test
  void an_echo_of_a_local_query_is_not_handled_again() {
    QueryMessage query = ask();
    a.receive(query);
    assertThat(a.serf.hasBroadcasts()).isFalse();
  }

  @Test
  void an_unsolicited_response_is_counted_and_ignored() {
    QueryMessage query = ask();
    a.receive(new QueryResponse(query.lTime(), query.id() + 1, "b", 0, ANSWER));
    a.receive(new QueryResponse(query.lTime() + 1, query.id(), "b", 0, ANSWER));
    a.pass(Duration.ofSeconds(4));
    a.receive(response(query, "b", false));
    assertThat(a.serf.drops().count(SerfDrop.UNSOLICITED)).isEqualTo(3);
    assertThat(reports.get(0).responded()).containsExactly("a");
  }

  @Test
  void a_response_from_an_unknown_member_is_ignored() {
    QueryMessage query = ask();
    a.receive(response(query, "x", false));
    a.pass(Duration.ofSeconds(4));
    assertThat(reports.get(0).responded()).containsExactly("a");
    assertThat(a.serf.drops().count(SerfDrop.NON_MEMBER)).isEqualTo(1);
  }

  @Test
  void a_limited_number_of_queries_runs_at_once() {
    for (int i = 0; i < Queries.MAX_CONCURRENT_QUERIES; i++) {
      listKeys();
    }
    assertThatThrownBy(this::listKeys).isInstanceOf(IllegalArgumentException.class);
    a.pass(Duration.ofSeconds(4));
    listKeys();
  }
}
