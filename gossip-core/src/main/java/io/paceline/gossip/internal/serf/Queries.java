package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.ConflictResponse;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.message.SerfMessage.QueryResponse;
import io.paceline.gossip.internal.message.SerfMessage.Relay;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.swim.Counters;
import io.paceline.gossip.internal.swim.DeadlineQueue.Timer;
import io.paceline.gossip.internal.swim.SwimMember;
import io.paceline.gossip.internal.swim.SwimView;
import io.paceline.gossip.internal.wire.SerfCodec;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in Serf's queries, which Paceline itself uses only to manage keys ({@link
 * KeyQueries}). A query spreads by gossip, and members reply directly to its originator.
 *
 * <p>This member rebroadcasts every new query, so that Serf agents in the cluster can query each
 * other. It acks queries on request, and answers those for keys and name conflicts. It does not
 * evaluate filters, and never replies to a query that has any.
 */
final class Queries {
  /**
   * The maximum encoded size of a query or response. Small enough to fit in a packet regardless of
   * label length.
   */
  static final int MAX_BYTES = 1_024;

  /**
   * The multiplier for the query timeout. With n members, the timeout is this value × ceil(log10(n
   * + 1)) gossip intervals, long enough for a query to reach every member.
   */
  private static final int TIMEOUT_GOSSIP_INTERVALS = 16;

  /** The maximum number of outgoing queries that can be in flight at once. */
  static final int MAX_CONCURRENT_QUERIES = 256;

  private static final String CONFLICT = "_serf_conflict";

  private final SwimView swim;
  private final Duration timeoutUnit;
  private final MemberDirectory directory;
  private final SerfBroadcasts broadcasts;
  private final RandomGenerator random;
  private final Counters<SerfDrop> drops;
  private final LamportClock clock;
  private final SeenQueries seen = new SeenQueries();
  private final KeyQueries keyQueries;

  private final Map<Long, Running> running = new LinkedHashMap<>();

  Queries(
      SwimView swim,
      Duration gossipInterval,
      MemberDirectory directory,
      SerfBroadcasts broadcasts,
      RandomGenerator random,
      Counters<SerfDrop> drops,
      LamportLimit limit,
      @Nullable KeyManager keys) {
    this.swim = swim;
    this.timeoutUnit = gossipInterval.multipliedBy(TIMEOUT_GOSSIP_INTERVALS);
    this.directory = directory;
    this.broadcasts = broadcasts;
    this.random = random;
    this.drops = drops;
    this.clock = new LamportClock(limit);
    this.keyQueries = new KeyQueries(this, directory, keys);
  }

  void start(long nowNanos) {
    keyQueries.start(nowNanos, clock);
  }

  // ---- sending queries ----

  /**
   * Sends a query to every member, including this one.
   *
   * @param onFinished receives the responses by member name, when all members have responded or the
   *     query times out
   * @throws IllegalArgumentException if too many queries are running, in which case the call has no
   *     effect
   */
  void ask(long nowNanos, String name, Bytes payload, Consumer<Map<String, Bytes>> onFinished) {
    if (running.size() >= MAX_CONCURRENT_QUERIES) {
      throw new IllegalArgumentException(MAX_CONCURRENT_QUERIES + " queries are already running");
    }
    int id = random.nextInt() & Integer.MAX_VALUE; // Serf agents use 31-bit query IDs
    QueryMessage query = query(id, 0, name, payload);
    Bytes direct = SerfCodec.encode(query(id, QueryMessage.FLAG_NO_BROADCAST, name, payload));
    running.put(query.lTime(), new Running(nowNanos, query, direct, onFinished));
    broadcasts.query(SerfCodec.encode(query));
    clock.tick();
    seen.add(query.lTime(), query.id(), clock.time());
    answer(nowNanos, query);
  }

  private QueryMessage query(int id, long flags, String name, Bytes payload) {
    return new QueryMessage(
        clock.time(),
        id,
        swim.local().address(),
        swim.local().name(),
        /* filters= */ List.of(),
        flags,
        /* relayFactor= */ 0,
        timeout().toNanos(),
        name,
        payload);
  }

  private Duration timeout() {
    return timeoutUnit.multipliedBy((long) Math.ceil(Math.log10(directory.up() + 1.0)));
  }

  // ---- collecting responses ----

  /** An outgoing query, which keeps the first response of each member. */
  private final class Running {
    final QueryMessage query;
    final int expectedResponses = directory.up();
    final Consumer<Map<String, Bytes>> onFinished;
    final Timer resend;
    final Timer timeout;
    final Map<String, Bytes> responses = new LinkedHashMap<>();

    Running(
        long nowNanos, QueryMessage query, Bytes direct, Consumer<Map<String, Bytes>> onFinished) {
      this.query = query;
      this.onFinished = onFinished;
      this.resend = swim.timers().at(nowNanos + query.timeoutNanos() / 2, _ -> resend(direct));
      this.timeout = swim.timers().at(nowNanos + query.timeoutNanos(), _ -> finish());
    }

    /**
     * Sends the query directly to the members that gossip may have missed (rule M22). Those that
     * already have it discard the duplicate.
     */
    private void resend(Bytes body) {
      directory
          .random(random, EventSender.MAX_DIRECT_PEERS, this::isSilentPeer)
          .forEach(peer -> swim.sendUser(peer.swim().address(), body));
    }

    private boolean isSilentPeer(MemberEntry entry) {
      return entry.status().isUp()
          && !entry.name().equals(swim.local().name())
          && !responses.containsKey(entry.name());
    }

    void onResponse(QueryResponse response) {
      responses.putIfAbsent(response.from(), response.payload());
      if (responses.size() >= expectedResponses) {
        finish();
      }
    }

    private void finish() {
      resend.cancel();
      timeout.cancel();
      running.remove(query.lTime());
      onFinished.accept(responses);
    }
  }

  /**
   * Handles a query response. Responses from non-members are dropped, so a query can collect only a
   * bounded number of them.
   */
  void onResponse(QueryResponse response) {
    Running found = running.get(response.lTime());
    boolean isAck = (response.flags() & QueryResponse.FLAG_ACK) != 0; // we never ask for acks
    if (found == null || found.query.id() != response.id() || isAck) {
      drops.increment(SerfDrop.UNSOLICITED);
    } else if (directory.get(response.from()) == null) {
      drops.increment(SerfDrop.NON_MEMBER);
    } else {
      found.onResponse(response);
    }
  }

  // ---- incoming queries ----

  /**
   * Handles a gossiped query, rebroadcasting it if it is new and the no-broadcast flag is not set.
   */
  void onQuery(long nowNanos, QueryMessage query, Bytes body) {
    if (!clock.witness(nowNanos, query.lTime())) {
      drops.increment(SerfDrop.INVALID_TIME);
      return;
    }
    if (!seen.add(query.lTime(), query.id(), clock.time())) {
      return;
    }
    if ((query.flags() & QueryMessage.FLAG_NO_BROADCAST) == 0 && broadcasts.fits(body)) {
      broadcasts.query(body);
    }
    if (query.filters().isEmpty()) {
      answer(nowNanos, query);
    }
  }

  private void answer(long nowNanos, QueryMessage query) {
    if ((query.flags() & QueryMessage.FLAG_ACK) != 0) {
      reply(query, QueryResponse.FLAG_ACK, Bytes.EMPTY);
    }
    if (query.name().equals(CONFLICT)) {
      answerConflict(query);
    }
    for (KeyOperation operation : KeyOperation.values()) {
      if (query.name().equals(operation.queryName())) {
        keyQueries.answer(nowNanos, query, operation);
      }
    }
  }

  // ---- the conflict query ----

  /*
   * Serf's _serf_conflict query asks which address this node has for a name. A Serf agent sends it
   * if another process has its name, and exits unless most responses name its own address.
   * Paceline itself resolves conflicts differently; see LocalNameConflict.
   */

  /**
   * Responds to a name conflict query. The local member abstains if the query is about its own
   * name.
   */
  private void answerConflict(QueryMessage query) {
    String name = query.payload().utf8();
    if (name.equals(swim.local().name())) {
      return;
    }
    Optional<ConflictResponse> owner =
        Optional.ofNullable(directory.get(name)).map(Queries::describe);
    reply(query, 0, SerfCodec.encodeConflictResponse(owner));
  }

  private static ConflictResponse describe(MemberEntry entry) {
    SwimMember member = entry.swim();
    return new ConflictResponse(
        member.name(), member.address(), entry.tags(), code(entry.status()), member.versions());
  }

  /** Returns Serf's numeric code for a status. */
  private static int code(MemberStatus status) {
    return switch (status) {
      case ALIVE -> 1;
      case LEAVING -> 2;
      case LEFT -> 3;
      case FAILED -> 4;
    };
  }

  // ---- sending responses ----

  /*
   * Responses go to the originator: directly and, on request, relayed by other members. Only
   * members' addresses are used, which prevents reflection attacks on third parties.
   */

  /** Responds to a query, unless the response is too large. */
  void reply(QueryMessage query, long flags, Bytes payload) {
    SwimMember local = swim.local();
    QueryResponse response =
        new QueryResponse(query.lTime(), query.id(), local.name(), flags, payload);
    Bytes body = SerfCodec.encode(response);
    if (body.size() > MAX_BYTES) {
      drops.increment(SerfDrop.OVERSIZED);
    } else if (query.source().equals(local.address())) {
      onResponse(response);
    } else if (isMember(query.sourceNode(), query.source())) {
      swim.sendUser(query.source(), body);
      relay(query, body);
    } else {
      drops.increment(SerfDrop.NON_MEMBER);
    }
  }

  /** Returns whether a response with this payload is within the size limit. */
  boolean fits(QueryMessage query, Bytes payload) {
    QueryResponse response =
        new QueryResponse(query.lTime(), query.id(), swim.local().name(), 0, payload);
    return SerfCodec.encode(response).size() <= MAX_BYTES;
  }

  private void relay(QueryMessage query, Bytes body) {
    int copies = query.relayFactor();
    if (copies == 0 || directory.up() < copies + 1) {
      return;
    }
    Bytes relayed = SerfCodec.encode(new Relay(query.source(), query.sourceNode(), body));
    if (relayed.size() <= MAX_BYTES) {
      directory
          .random(random, copies, this::isRelay)
          .forEach(entry -> swim.sendUser(entry.swim().address(), relayed));
    }
  }

  private boolean isRelay(MemberEntry entry) {
    return entry.status() == MemberStatus.ALIVE
        && entry.swim().versions().protocolMax() >= Versions.CRC
        && !entry.name().equals(swim.local().name());
  }

  /** Relays a message for a peer. */
  void onRelay(Relay relay) {
    if (relay.message().size() <= MAX_BYTES
        && isMember(relay.destinationName(), relay.destination())) {
      swim.sendUser(relay.destination(), relay.message());
    } else {
      drops.increment(SerfDrop.NON_MEMBER);
    }
  }

  boolean isMember(String name, PeerAddress address) {
    MemberEntry named = directory.get(name);
    return (named != null && named.swim().address().equals(address))
        || directory.entries().stream().anyMatch(entry -> entry.swim().address().equals(address));
  }

  // ---- accessors ----

  KeyQueries keyQueries() {
    return keyQueries;
  }

  /**
   * Merges a peer's query clock.
   *
   * @param joining whether this member is joining the cluster through that peer
   */
  void merge(long nowNanos, long peerTime, boolean joining) {
    if (clock.witness(nowNanos, peerTime - 1)) {
      keyQueries.onPeerClock(peerTime, joining);
    }
  }

  /** Starts a push/pull with a member, so that its query clock catches up with the local clock. */
  void shareClock(long nowNanos, PeerAddress member) {
    swim.pushPull(nowNanos, member, false, SwimView.PushPullOutcome.IGNORED);
  }

  long lTime() {
    return clock.time();
  }
}
