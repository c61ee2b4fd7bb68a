package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.cluster.QueryResult;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.QueryFilter;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.message.SerfMessage.QueryResponse;
import io.paceline.gossip.internal.message.SerfMessage.Relay;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.serf.RecordingSerfEvents.Finished;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  @Test
  void queries_go_directly_to_named_members_and_only_the_latest_is_gossiped() {
    QueryRequest request = QueryRequest.builder("load").filterNodes("b", "absent").build();
    for (int token = 0; token < 250; token++) {
      a.serf.ask(a.nowNanos, token, request);
    }
    assertThat(a.swim.sent).hasSize(250 + 3); // c gets every 64th, which keeps its clock current
    List<QueryMessage> direct =
        a.sentTo(TestSerf.B).stream().map(QueryMessage.class::cast).toList();
    assertThat(direct)
        .hasSize(250)
        .allMatch(query -> (query.flags() & QueryMessage.FLAG_NO_BROADCAST) != 0);
    assertThat(a.spread())
        .map(message -> ((QueryMessage) message).id())
        .containsExactly(direct.get(249).id());
  }

  // ---- responding to queries ----

  @Test
  void a_query_is_handed_to_the_application_and_its_response_to_the_originator() {
    a.receive(asked.message());
    long deadline = a.nowNanos + asked.timeout.toNanos();
    assertThat(a.events.queries)
        .containsExactly(new ReceivedQuery(0, "load", QUESTION, "b", deadline));
    assertThat(a.serf.respond(0, ANSWER)).isTrue();
    assertThat(a.sentTo(TestSerf.B)).containsExactly(response(asked.message(), "a", false));
  }

  @Test
  void a_query_is_acked_immediately_on_request() {
    asked.flags = QueryMessage.FLAG_ACK;
    a.receive(asked.message());
    assertThat(a.sentTo(TestSerf.B)).containsExactly(response(asked.message(), "a", true));
  }

  @Test
  void a_query_is_handled_once_and_rebroadcast_byte_for_byte() {
    Bytes body = SerfCodec.encode(asked.message());
    a.receive(body);
    a.receive(body);
    assertThat(a.events.queries).hasSize(1);
    assertThat(a.spread()).containsExactly(asked.message());
    a.receive(body);
    assertThat(a.serf.hasBroadcasts()).isFalse();
  }

  @Test
  void a_query_that_does_not_match_locally_is_still_rebroadcast() {
    asked.flags = QueryMessage.FLAG_ACK;
    asked.filters = List.of(SerfCodec.encodeFilter(new QueryFilter.Nodes(List.of("c"))));
    a.receive(asked.message());
    assertThat(a.events.queries).isEmpty();
    assertThat(a.swim.sent).isEmpty();
    assertThat(a.spread()).containsExactly(asked.message());
  }

  @Test
  void a_query_with_the_no_broadcast_flag_is_not_rebroadcast() {
    asked.flags = QueryMessage.FLAG_NO_BROADCAST;
    a.receive(asked.message());
    assertThat(a.events.queries).hasSize(1);
    assertThat(a.serf.hasBroadcasts()).isFalse();
  }

  @Test
  void a_query_that_is_too_old_to_deduplicate_is_ignored() {
    asked.lTime = 2000;
    a.receive(asked.message());
    asked.lTime = 2001 - 513;
    a.receive(asked.message());
    assertThat(a.events.queries).hasSize(1);
  }

  @Test
  void a_query_is_answered_once_and_in_time() {
    a.receive(asked.message());
    asked.lTime = 6;
    a.receive(asked.message());
    assertThat(a.serf.respond(0, ANSWER)).isTrue();
    assertThat(a.serf.respond(0, ANSWER)).isFalse();
    a.pass(Duration.ofSeconds(3));
    assertThat(a.serf.respond(1, ANSWER)).isFalse();
    assertThat(a.swim.sent).hasSize(1);
  }

  @Test
  void an_oversized_response_is_rejected_and_may_be_retried() {
    a.receive(asked.message());
    Bytes large = Bytes.wrap(new byte[1024]);
    assertThatThrownBy(() -> a.serf.respond(0, large))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at most 1024");
    assertThat(a.swim.sent).isEmpty();
    assertThat(a.serf.respond(0, ANSWER)).isTrue();
  }

  @Test
  void nothing_is_sent_to_an_address_that_belongs_to_no_member() {
    asked.source = TestSerf.address("x");
    asked.flags = QueryMessage.FLAG_ACK;
    a.receive(asked.message());
    a.serf.respond(0, ANSWER);
    assertThat(a.swim.sent).isEmpty();
    assertThat(a.serf.drops().count(SerfDrop.NON_MEMBER)).isEqualTo(2);
  }

  @Test
  void a_limited_number_of_queries_waits_for_a_response() {
    for (int i = 0; i <= Queries.PENDING_MAX; i++) {
      asked.lTime = 5L + i;
      a.receive(asked.message());
    }
    assertThat(a.serf.respond(0, ANSWER)).as("the oldest gave way").isFalse();
    assertThat(a.serf.respond(1, ANSWER)).isTrue();
  }

  @Test
  void serfs_ping_query_is_only_acked() {
    asked.name = "_serf_ping";
    asked.flags = QueryMessage.FLAG_ACK;
    a.receive(asked.message());
    assertThat(a.sentTo(TestSerf.B)).containsExactly(response(asked.message(), "a", true));
    assertThat(a.events.queries).isEmpty();
  }

  @Test
  void unknown_internal_queries_are_rebroadcast_and_not_shown_to_the_application() {
    asked.name = "_serf_next";
    a.receive(asked.message());
    assertThat(a.events.queries).isEmpty();
    assertThat(a.swim.sent).isEmpty();
    assertThat(a.spread()).containsExactly(asked.message());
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

  private QueryMessage ask(QueryRequest request) {
    a.serf.ask(a.nowNanos, 42, request);
    return (QueryMessage) a.spread().get(0);
  }

  private static QueryRequest request(String name) {
    return QueryRequest.builder(name).payload(QUESTION).ack(false).build();
  }

  @Test
  void a_query_is_broadcast_with_the_local_address_for_responses() {
    QueryMessage query = ask(QueryRequest.builder("load").payload(QUESTION).build());
    assertThat(query.lTime()).isEqualTo(1);
    assertThat(query.source()).isEqualTo(TestSerf.A);
    assertThat(query.sourceNode()).isEqualTo("a");
    assertThat(query.flags()).isEqualTo(QueryMessage.FLAG_ACK);
    assertThat(query.id()).isBetween(0L, (1L << 31) - 1);
    assertThat(a.localState().queryLTime()).isEqualTo(2);
  }

  @Test
  void the_default_timeout_gives_gossip_the_time_to_reach_all_members() {
    assertThat(ask(request("load")).timeoutNanos()).isEqualTo(Duration.ofMillis(3200).toNanos());
    for (char name = 'd'; name < 'k'; name++) {
      // Grow the cluster to ten members.
      a.up(String.valueOf(name));
    }
    a.events.finished.clear();
    a.serf.ask(a.nowNanos, 43, request("load"));
    a.pass(Duration.ofMillis(3200));
    assertThat(a.events.finished).extracting(Finished::token).containsExactly(42L);
    a.pass(Duration.ofMillis(3200));
    assertThat(a.events.finished).extracting(Finished::token).containsExactly(42L, 43L);
  }

  @Test
  void acknowledgements_and_responses_count_once_for_each_member() {
    QueryMessage query = ask(request("load"));
    for (int copy = 0; copy < 2; copy++) {
      a.receive(response(query, "b", true));
      a.receive(response(query, "b", false));
      a.receive(response(query, "c", false));
    }
    a.pass(Duration.ofSeconds(4));
    Map<String, Bytes> answers = new LinkedHashMap<>();
    answers.put("b", ANSWER);
    answers.put("c", ANSWER);
    assertThat(a.events.finished)
        .containsExactly(new Finished(42, QueryResult.of(Set.of("b"), answers)));
  }

  @Test
  @Promise("M22")
  void after_half_of_its_timeout_a_query_is_resent_once_to_members_that_have_not_replied() {
    a.up("d");
    QueryMessage query = ask(request("load"));
    a.receive(response(query, "b", true));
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
  @Promise("M22")
  void a_long_query_is_not_resent_to_a_member_that_starts_after_gossip_has_ended() {
    ask(QueryRequest.builder("restart").timeout(Duration.ofMinutes(1)).build());
    a.pass(Duration.ofMillis(1600));
    assertThat(a.sentTo(TestSerf.B)).hasSize(1);
    a.up("d");
    a.pass(Duration.ofMinutes(1));
    assertThat(a.sentTo(TestSerf.address("d"))).isEmpty();
  }

  @Test
  @Promise("M22")
  void a_query_is_not_resent_to_members_that_its_filters_exclude() {
    ask(QueryRequest.builder("load").filterTag("role", "db").build());
    a.pass(Duration.ofSeconds(4));
    assertThat(a.swim.sent).isEmpty();
  }

  @Test
  void a_query_to_named_members_ends_when_all_of_them_have_responded() {
    QueryMessage query = ask(QueryRequest.builder("load").filterNodes("b", "c", "b").build());
    a.receive(response(query, "b", false));
    a.receive(response(query, "c", true));
    assertThat(a.events.finished).isEmpty();

    a.receive(response(query, "c", false));
    assertThat(a.events.finished)
        .containsExactly(
            new Finished(42, QueryResult.of(Set.of("c"), Map.of("b", ANSWER, "c", ANSWER))));
    a.pass(Duration.ofSeconds(4));
    assertThat(a.events.finished).hasSize(1);
  }

  @Test
  void a_node_responds_to_its_own_query() {
    Duration patience = Duration.ofSeconds(2);
    a.serf.ask(
        a.nowNanos, 42, QueryRequest.builder("load").payload(QUESTION).timeout(patience).build());
    long deadline = a.nowNanos + patience.toNanos();
    assertThat(a.events.queries)
        .containsExactly(new ReceivedQuery(0, "load", QUESTION, "a", deadline));
    a.serf.respond(0, ANSWER);
    a.pass(patience);
    assertThat(a.events.finished)
        .containsExactly(new Finished(42, QueryResult.of(Set.of("a"), Map.of("a", ANSWER))));
    assertThat(a.sentTo(TestSerf.A)).isEmpty();
  }

  @Test
  void an_echo_of_a_local_query_is_not_handled_again() {
    QueryMessage query = ask(QueryRequest.builder("load").payload(QUESTION).build());
    a.receive(query);
    assertThat(a.events.queries).hasSize(1);
    assertThat(a.serf.hasBroadcasts()).isFalse();
  }

  @Test
  void an_unsolicited_response_is_counted_and_ignored() {
    QueryMessage query = ask(request("load"));
    a.receive(new QueryResponse(query.lTime(), query.id() + 1, "b", 0, ANSWER));
    a.receive(new QueryResponse(query.lTime() + 1, query.id(), "b", 0, ANSWER));
    a.pass(Duration.ofSeconds(4));
    a.receive(response(query, "b", false));
    assertThat(a.serf.drops().count(SerfDrop.UNSOLICITED)).isEqualTo(3);
    assertThat(a.events.finished)
        .containsExactly(new Finished(42, QueryResult.of(new LinkedHashSet<>(), Map.of())));
  }

  @Test
  void a_response_from_an_unknown_member_is_ignored() {
    QueryMessage query = ask(request("load"));
    a.receive(response(query, "x", false));
    a.pass(Duration.ofSeconds(4));
    assertThat(a.events.finished)
        .containsExactly(new Finished(42, QueryResult.of(Set.of(), Map.of())));
    assertThat(a.serf.drops().count(SerfDrop.NON_MEMBER)).isEqualTo(1);
  }

  @Test
  void a_query_that_is_invalid_is_rejected_and_changes_nothing() {
    List<QueryRequest> wrong = new ArrayList<>();
    wrong.add(request("_serf_ping"));
    wrong.add(QueryRequest.builder("q").payload(Bytes.wrap(new byte[1024])).ack(false).build());
    for (QueryRequest request : wrong) {
      assertThatThrownBy(() -> a.serf.ask(a.nowNanos, 1, request))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(a.serf.hasBroadcasts()).isFalse();
    assertThat(a.events.queries).isEmpty();
    assertThat(a.localState().queryLTime()).isEqualTo(1);
  }

  @Test
  void a_limited_number_of_queries_runs_at_once() {
    for (int i = 0; i < Queries.RUNNING_MAX; i++) {
      a.serf.ask(a.nowNanos, i, request("load"));
    }
    assertThatThrownBy(() -> a.serf.ask(a.nowNanos, 1, request("load")))
        .isInstanceOf(IllegalArgumentException.class);
    a.pass(Duration.ofSeconds(4));
    a.serf.ask(a.nowNanos, 1, request("load"));
  }
}
