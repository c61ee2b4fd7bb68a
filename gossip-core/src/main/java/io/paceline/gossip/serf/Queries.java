package io.paceline.gossip.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.message.QueryMessage;
import io.paceline.gossip.message.QueryResponse;
import io.paceline.gossip.swim.Counters;
import io.paceline.gossip.swim.SwimView;
import io.paceline.gossip.wire.SerfCodec;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives Serf queries. Every new query is rebroadcast, even by members that its filters
 * exclude. Matching members ack and respond directly to the originator. Names that start with
 * {@code _serf_} are answered here, all others by the application.
 */
final class Queries {
  /** The name prefix of Serf's internal queries. */
  static final String INTERNAL = "_serf_";

  private final SwimView swim;
  private final SerfConfig.Queries config;
  private final MemberDirectory directory;
  private final SerfBroadcasts broadcasts;
  private final RandomGenerator random;
  private final Counters<SerfDrop> drops;
  private final LamportClock clock = new LamportClock();
  private final QueryBuffer buffer = new QueryBuffer();

  private final OutgoingQueries outgoing;
  private final QueryReplies replies;
  private final IncomingQueries incoming;
  private final ConflictQuery conflict;
  private final KeyQueries keyQueries;

  Queries(
      SwimView swim,
      SerfConfig config,
      MemberDirectory directory,
      SerfBroadcasts broadcasts,
      RandomGenerator random,
      Counters<SerfDrop> drops,
      @Nullable KeyManager keys,
      Consumer<ReceivedQuery> out) {
    this.swim = swim;
    this.config = config.queries();
    this.directory = directory;
    this.broadcasts = broadcasts;
    this.random = random;
    this.drops = drops;
    outgoing = new OutgoingQueries(directory, swim.timers(), drops);
    replies =
        new QueryReplies(
            swim, directory, outgoing, drops, random, config.queries().responseBytesMax());
    incoming = new IncomingQueries(replies, swim.timers(), out);
    conflict = new ConflictQuery(swim, directory, replies);
    keyQueries = new KeyQueries(keys, replies);
  }

  // ---- asking ----

  /**
   * Sends a query to the cluster, including this member.
   *
   * @throws IllegalArgumentException if the request is invalid; nothing is changed
   */
  QueryMessage ask(long nowNanos, QueryRequest request, OutgoingQueries.Listener listener) {
    outgoing.requireRoom();
    QueryMessage query = query(request);
    Bytes body = SerfCodec.encode(query);
    if (body.size() > config.bytesMax() || !broadcasts.fits(body)) {
      throw new IllegalArgumentException(
          "query takes " + body.size() + " bytes, at most " + config.bytesMax() + " are allowed");
    }
    outgoing.begin(nowNanos, query, listener);
    broadcasts.query(body);
    clock.witness(query.lTime());
    buffer.offer(query.lTime(), query.id(), clock.time());
    respondIfTargeted(nowNanos, query);
    return query;
  }

  private QueryMessage query(QueryRequest request) {
    return new QueryMessage(
        clock.time(),
        random.nextInt() & Integer.MAX_VALUE, // agents use 31 bits
        swim.local().address(),
        swim.local().name(),
        QueryFilters.encode(request),
        request.ack() ? QueryMessage.FLAG_ACK : 0,
        request.relayFactor(),
        request.timeout().orElseGet(this::defaultTimeout).toNanos(),
        request.name(),
        request.payload());
  }

  private Duration defaultTimeout() {
    return config.timeoutUnit().multipliedBy((long) Math.ceil(Math.log10(directory.up() + 1.0)));
  }

  /** Ends a query before its timeout. */
  void finish(long nowNanos, QueryMessage query) {
    outgoing.finish(nowNanos, query);
  }

  // ---- from peers ----

  /** Handles a gossiped query. A new one is rebroadcast unless its flags forbid that. */
  void onQuery(long nowNanos, QueryMessage query, Bytes body) {
    if (!clock.witness(query.lTime())) {
      drops.increment(SerfDrop.IMPLAUSIBLE_TIME);
      return;
    }
    if (!buffer.offer(query.lTime(), query.id(), clock.time())) {
      return;
    }
    if ((query.flags() & QueryMessage.FLAG_NO_BROADCAST) == 0 && broadcasts.fits(body)) {
      broadcasts.query(body);
    }
    respondIfTargeted(nowNanos, query);
  }

  private void respondIfTargeted(long nowNanos, QueryMessage query) {
    MemberEntry local = directory.get(swim.local().name());
    if (local == null || !QueryFilters.pass(query.filters(), local.name(), local.tags())) {
      return;
    }
    if ((query.flags() & QueryMessage.FLAG_ACK) != 0) {
      replies.send(nowNanos, query, QueryResponse.FLAG_ACK, Bytes.EMPTY);
    }
    if (query.name().startsWith(INTERNAL)) {
      handleInternal(nowNanos, query);
    } else {
      incoming.onQuery(nowNanos, query);
    }
  }

  /** {@code _serf_ping} needs only its ack; unknown internal queries get no response. */
  private void handleInternal(long nowNanos, QueryMessage query) {
    if (query.name().equals(ConflictQuery.NAME)) {
      conflict.answer(nowNanos, query);
    }
    for (KeyOperation operation : KeyOperation.values()) {
      if (query.name().equals(operation.queryName())) {
        keyQueries.answer(nowNanos, query, operation);
      }
    }
  }

  void onResponse(long nowNanos, QueryResponse response) {
    outgoing.onResponse(nowNanos, response);
  }

  // ---- the rest ----

  QueryReplies replies() {
    return replies;
  }

  IncomingQueries incoming() {
    return incoming;
  }

  /** A peer's query clock. */
  void witness(long lTime) {
    clock.witness(lTime);
  }

  long lTime() {
    return clock.time();
  }
}
