package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.cluster.QueryResult;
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
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives Serf queries. Members rebroadcast every new query, even if they don't match
 * its filters. Matching members send acks and responses directly to the originator. This class
 * answers queries whose names start with {@code _serf_}; the application answers all others.
 */
final class Queries {
  /**
   * The maximum encoded size of a query or response. Small enough to fit in a packet regardless of
   * label length.
   */
  static final int BYTES_MAX = 1_024;

  /**
   * The multiplier for the default query timeout. With n members, the timeout is this value ×
   * ceil(log10(n + 1)) gossip intervals, long enough for a query to reach every member.
   */
  private static final int TIMEOUT_GOSSIP_INTERVALS = 16;

  /** The name prefix of Serf's internal queries. */
  static final String INTERNAL = "_serf_";

  /** The maximum number of outgoing queries that can be in flight at once. */
  static final int RUNNING_MAX = 256;

  /** The maximum number of incoming queries that can be waiting for the application to respond. */
  static final int PENDING_MAX = 1024;

  /** The maximum timeout for an incoming query. Longer timeouts are clamped to this value. */
  private static final long TIMEOUT_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

  /** The number of Lamport ticks between the direct queries that other peers get a copy of. */
  private static final int CLOCK_COPY_TICKS = 64;

  private static final String CONFLICT = "_serf_conflict";

  private final SwimView swim;
  private final Duration timeoutUnit;
  private final MemberDirectory directory;
  private final SerfBroadcasts broadcasts;
  private final RandomGenerator random;
  private final Counters<SerfDrop> drops;
  private final LamportClock clock;
  private final Consumer<ReceivedQuery> out;
  private final QueryBuffer buffer = new QueryBuffer();
  private final KeyQueries keyQueries;

  private final Map<Long, Running> running = new LinkedHashMap<>();

  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private long nextNumber;

  Queries(
      SwimView swim,
      Duration gossipInterval,
      MemberDirectory directory,
      SerfBroadcasts broadcasts,
      RandomGenerator random,
      Counters<SerfDrop> drops,
      LamportLimit limit,
      @Nullable KeyManager keys,
      Consumer<ReceivedQuery> out) {
    this.swim = swim;
    this.timeoutUnit = gossipInterval.multipliedBy(TIMEOUT_GOSSIP_INTERVALS);
    this.directory = directory;
    this.broadcasts = broadcasts;
    this.random = random;
    this.drops = drops;
    this.clock = new LamportClock(limit);
    this.out = out;
    this.keyQueries = new KeyQueries(this, directory, keys);
  }

  void start(long nowNanos) {
    keyQueries.start(nowNanos, clock);
  }

  // ---- sending queries ----

  /**
   * Sends a query to the cluster, including this member.
   *
   * @param isComplete tests the names of the members that have responded; if it returns true, the
   *     query ends before its timeout
   * @param onFinished called once, when the query ends
   * @throws IllegalArgumentException if the request is invalid, in which case the call has no
   *     effect
   */
  void ask(
      long nowNanos,
      QueryRequest request,
      Predicate<Set<String>> isComplete,
      Consumer<QueryResult> onFinished) {
    if (running.size() >= RUNNING_MAX) {
      throw new IllegalArgumentException(RUNNING_MAX + " queries are already running");
    }
    int id = random.nextInt() & Integer.MAX_VALUE; // Serf agents use 31-bit query IDs
    QueryMessage query = query(request, id, 0);
    Bytes body = SerfCodec.encode(query);
    RequestRules.requireSize("query", body, BYTES_MAX);
    Bytes direct = SerfCodec.encode(query(request, id, QueryMessage.FLAG_NO_BROADCAST));
    running.put(query.lTime(), new Running(nowNanos, query, direct, isComplete, onFinished));
    if (request.nodeFilter().isEmpty()) {
      broadcasts.query(body);
    } else {
      sendToNamed(request, direct);
      broadcasts.latestQuery(body);
    }
    clock.tick();
    buffer.offer(query.lTime(), query.id(), clock.time());
    respondIfTargeted(nowNanos, query);
  }

  /**
   * Sends a query directly to the members that it names. Gossip carries only a few dozen queries
   * per second, so much of a burst would time out in the broadcast queue.
   *
   * <p>Direct queries advance the clock faster than gossip can spread it, and a member whose clock
   * falls too far behind has its own queries rejected as old. The other peers therefore get an
   * occasional copy.
   */
  private void sendToNamed(QueryRequest request, Bytes body) {
    Set<String> recipients = new LinkedHashSet<>(request.nodeFilter());
    if (clock.time() % CLOCK_COPY_TICKS == 0) {
      directory
          .random(random, EventSender.DIRECT_PEERS_MAX, entry -> entry.status().isUp())
          .forEach(entry -> recipients.add(entry.name()));
    }
    for (String name : recipients) {
      MemberEntry named = directory.get(name);
      if (named != null && isLivePeer(named)) {
        swim.sendUser(named.swim().address(), body);
      }
    }
  }

  private boolean isLivePeer(MemberEntry entry) {
    return entry.status().isUp() && !entry.name().equals(swim.local().name());
  }

  private QueryMessage query(QueryRequest request, int id, long flags) {
    return new QueryMessage(
        clock.time(),
        id,
        swim.local().address(),
        swim.local().name(),
        QueryFilters.encode(request),
        flags | (request.ack() ? QueryMessage.FLAG_ACK : 0),
        request.relayFactor(),
        request.timeout().orElseGet(this::defaultTimeout).toNanos(),
        request.name(),
        request.payload());
  }

  private Duration defaultTimeout() {
    return timeoutUnit.multipliedBy((long) Math.ceil(Math.log10(directory.up() + 1.0)));
  }

  // ---- collecting responses ----

  // Acks and responses are collected until the query ends, and relayed duplicates are counted once.

  private final class Running {
    final QueryMessage query;
    final Predicate<Set<String>> isComplete;
    final Consumer<QueryResult> onFinished;
    final Timer resend;
    final Timer timeout;
    final Set<String> acknowledged = new LinkedHashSet<>();
    final Map<String, Bytes> responses = new LinkedHashMap<>();

    Running(
        long nowNanos,
        QueryMessage query,
        Bytes direct,
        Predicate<Set<String>> isComplete,
        Consumer<QueryResult> onFinished) {
      this.query = query;
      this.isComplete = isComplete;
      this.onFinished = onFinished;
      // A late copy could reach the successor of a process that has already handled the query.
      long resendNanos = Math.min(query.timeoutNanos(), defaultTimeout().toNanos()) / 2;
      this.resend = swim.timers().at(nowNanos + resendNanos, now -> resend(direct));
      this.timeout = swim.timers().at(nowNanos + query.timeoutNanos(), now -> finish());
    }

    /**
     * Sends the query directly to the members that gossip may have missed (rule M22). Those that
     * already have it discard the duplicate.
     */
    private void resend(Bytes body) {
      directory.random(random, EventSender.DIRECT_PEERS_MAX, this::isSilentPeer).stream()
          .filter(peer -> QueryFilters.pass(query.filters(), peer.name(), peer.tags()))
          .forEach(peer -> swim.sendUser(peer.swim().address(), body));
    }

    private boolean isSilentPeer(MemberEntry entry) {
      return isLivePeer(entry)
          && !acknowledged.contains(entry.name())
          && !responses.containsKey(entry.name());
    }

    void onResponse(QueryResponse response) {
      if ((response.flags() & QueryResponse.FLAG_ACK) != 0) {
        acknowledged.add(response.from());
        return;
      }
      responses.putIfAbsent(response.from(), response.payload());
      if (isComplete.test(responses.keySet())) {
        finish();
      }
    }

    private void finish() {
      resend.cancel();
      timeout.cancel();
      running.remove(query.lTime());
      onFinished.accept(QueryResult.of(acknowledged, responses));
    }
  }

  /**
   * Handles a query response. Responses from non-members are dropped, so a query can collect only a
   * bounded number of them.
   */
  void onResponse(QueryResponse response) {
    Running found = running.get(response.lTime());
    if (found == null || found.query.id() != response.id()) {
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
      reply(query, QueryResponse.FLAG_ACK, Bytes.EMPTY);
    }
    if (query.name().startsWith(INTERNAL)) {
      handleInternal(nowNanos, query);
    } else {
      deliver(nowNanos, query);
    }
  }

  /**
   * Handles an internal Serf query. No response is sent for unknown queries or for {@code
   * _serf_ping}, which requires only an ack.
   */
  private void handleInternal(long nowNanos, QueryMessage query) {
    if (query.name().equals(CONFLICT)) {
      answerConflict(query);
    }
    for (KeyOperation operation : KeyOperation.values()) {
      if (query.name().equals(operation.queryName())) {
        keyQueries.answer(nowNanos, query, operation);
      }
    }
  }

  // ---- application responses ----

  /*
   * The application may respond to a query once, until it times out. At the limit the oldest query
   * is evicted.
   */

  private record Pending(QueryMessage query, Timer timeout) {}

  /** Hands a query to the application. */
  private void deliver(long nowNanos, QueryMessage query) {
    if (query.timeoutNanos() <= 0) {
      return;
    }
    long id = nextNumber++;
    long timeoutNanos = Math.min(query.timeoutNanos(), TIMEOUT_NANOS_MAX);
    long deadlineNanos = nowNanos + timeoutNanos;
    Timer timeout = swim.timers().at(deadlineNanos, now -> pending.remove(id));
    pending.put(id, new Pending(query, timeout));
    if (pending.size() > PENDING_MAX) {
      drop(pending.keySet().iterator().next());
    }
    out.accept(
        new ReceivedQuery(id, query.name(), query.payload(), query.sourceNode(), deadlineNanos));
  }

  /**
   * Sends the application's response.
   *
   * @return false if the query has timed out or already has a response
   * @throws IllegalArgumentException if the response is too large; the caller may respond again
   */
  boolean respond(long id, Bytes payload) {
    Pending found = pending.get(id);
    if (found == null) {
      return false;
    }
    reply(found.query, 0, payload);
    drop(id);
    return true;
  }

  private void drop(long id) {
    Pending dropped = pending.remove(id);
    if (dropped != null) {
      dropped.timeout.cancel();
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
    Bytes payload = SerfCodec.encodeConflictResponse(owner);
    if (fits(query, payload)) {
      reply(query, 0, payload);
    }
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

  /**
   * Responds to a query.
   *
   * @throws IllegalArgumentException if the response is too large; nothing is sent
   */
  void reply(QueryMessage query, long flags, Bytes payload) {
    SwimMember local = swim.local();
    QueryResponse response =
        new QueryResponse(query.lTime(), query.id(), local.name(), flags, payload);
    Bytes body = SerfCodec.encode(response);
    RequestRules.requireSize("query response", body, BYTES_MAX);
    if (query.source().equals(local.address())) {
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
    return SerfCodec.encode(response).size() <= BYTES_MAX;
  }

  private void relay(QueryMessage query, Bytes body) {
    int copies = query.relayFactor();
    if (copies == 0 || directory.up() < copies + 1) {
      return;
    }
    Bytes relayed = SerfCodec.encode(new Relay(query.source(), query.sourceNode(), body));
    if (relayed.size() <= BYTES_MAX) {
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
    if (relay.message().size() <= BYTES_MAX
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

  /**
   * Detects duplicate queries by tracking the IDs seen in the last 512 Lamport ticks. Not
   * thread-safe.
   */
  private static final class QueryBuffer {
    static final int SLOTS = 512;
    static final int IDS_PER_SLOT_MAX = 64;

    private final long[] lTimes = new long[SLOTS];
    private final long[][] ids = new long[SLOTS][];

    QueryBuffer() {
      Arrays.fill(ids, new long[0]);
    }

    /**
     * Records a query and returns whether it is new. Also returns false if the query is too old or
     * too many queries share its Lamport time.
     *
     * @param clock the query clock after it has witnessed the query
     */
    boolean offer(long lTime, long id, long clock) {
      if (lTime < clock - SLOTS) {
        return false;
      }
      int index = (int) (lTime % SLOTS);
      if (lTimes[index] != lTime) {
        lTimes[index] = lTime;
        ids[index] = new long[0];
      }
      long[] seen = ids[index];
      if (seen.length == IDS_PER_SLOT_MAX || Arrays.stream(seen).anyMatch(known -> known == id)) {
        return false;
      }
      ids[index] = Arrays.copyOf(seen, seen.length + 1);
      ids[index][seen.length] = id;
      return true;
    }
  }
}
