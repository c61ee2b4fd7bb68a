package io.paceline.consul.read;

import static java.util.Objects.requireNonNull;

import io.paceline.consul.client.Alarm;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.Pending;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.client.ServerKind;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.settings.ConsulAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Shares a fixed number of connections among any number of queries (rule A3).
 *
 * <p>A blocking query occupies a connection, and a server accepts only 200 of them from one
 * address. So the 64 services that have changed most recently each have a <em>slot</em> for a
 * blocking query, and the others are polled. Once a second, two reads with an empty result fetch
 * the indexes of Consul's catalog. As long as these stay the same, a polled service <em>rests</em>.
 * When they change, all polled services become <em>due</em> and are read in turn, within one probe
 * interval. A polled service that turns out to have changed takes the slot of the one that has been
 * quiet for longest.
 *
 * <p>All reads that return at once share a few connections. This class belongs to the driver's
 * thread.
 */
final class QueryScheduler {
  /** The number of services with a blocking query. The query for everything needs no slot. */
  static final int SLOTS = 64;

  /** The limit on concurrent non-blocking reads. */
  static final int SHORT_READS_MAX = 6;

  private static final int POLLS_PER_TICK_MIN = 10;

  /**
   * How long a service must be quiet before it can lose its slot. Taking a slot away closes a
   * connection, so busy services must not keep swapping slots.
   */
  private static final long QUIET_MIN_NANOS = Duration.ofSeconds(10).toNanos();

  private final ServerGroup servers;
  private final ServerMonitor monitor;

  // Each map holds the time at which a query entered it, and is ordered by that time.
  private final Map<QueryFollower, Long> slots = new LinkedHashMap<>();
  private final Map<QueryFollower, Long> resting = new LinkedHashMap<>();
  private final Map<QueryFollower, Long> due = new LinkedHashMap<>();
  private final Map<QueryFollower, Long> queued = new LinkedHashMap<>();

  private final Set<QueryFollower> reading = new HashSet<>();
  private final Set<QueryFollower> blocked = new HashSet<>();
  private final Alarm dispatch;
  private Pending<List<Long>> indexRead = Pending.of(List.of());
  private List<Long> indexes = List.of();
  private long changeSeenAt;
  private int roundSize;

  QueryScheduler(ServerGroup servers, ServerMonitor monitor) {
    this.servers = servers;
    this.monitor = monitor;
    this.dispatch = new Alarm(servers.driver(), this::sendQueued);
    this.changeSeenAt = now();
  }

  /** Sends the query's next request, now or when it is its turn. */
  void onReady(QueryFollower query) {
    if (query.followsEverything()) {
      query.send(true);
    } else if (!query.canBlock()) {
      enqueue(query, now());
    } else if (slots.containsKey(query) || slots.size() < SLOTS) {
      slots.putIfAbsent(query, now());
      blocked.add(query);
      query.send(true);
    } else if (query.sentAt() - changeSeenAt < 0) {
      due.put(query, now());
    } else {
      resting.put(query, now());
    }
  }

  /** Records that the query neither has a request in progress nor waits to send one. */
  void withdraw(QueryFollower query) {
    resting.remove(query);
    due.remove(query);
    queued.remove(query);
    blocked.remove(query);
    if (reading.remove(query) && !queued.isEmpty()) {
      dispatch.setNoLaterThan(0);
    }
  }

  /** Frees the slot of a query that has ended. */
  void remove(QueryFollower query) {
    slots.remove(query);
  }

  /** Prefers a service that has changed, or is about to, because it is likely to change again. */
  void onActive(QueryFollower query) {
    if (query.followsEverything()) {
      return;
    }
    if (slots.remove(query) != null || slots.size() < SLOTS || freeQuietSlot()) {
      slots.put(query, now());
    }
    if (resting.remove(query) == null && due.remove(query) == null) {
      return;
    }
    if (slots.containsKey(query)) {
      onReady(query);
    } else {
      enqueue(query, now());
    }
  }

  private boolean freeQuietSlot() {
    QueryFollower quietest = first(slots);
    if (age(slots, quietest) < QUIET_MIN_NANOS) {
      return false;
    }
    slots.remove(quietest);
    if (blocked.contains(quietest)) {
      quietest.close();
      due.put(quietest, now()); // a change may have been on its way
    }
    return true;
  }

  /** Returns whether the query has waited so long for its turn that a probe cannot confirm it. */
  boolean isOverdue(QueryFollower query) {
    return Math.max(age(due, query), age(queued, query)) > 2 * monitor.interval().toNanos();
  }

  /**
   * Polls the next services.
   *
   * @param tick the time until the next call
   */
  void onTick(Duration tick) {
    while (slots.size() < SLOTS && !(due.isEmpty() && resting.isEmpty())) {
      onActive(first(due.isEmpty() ? resting : due));
    }
    // A resting query is repeated as often as a blocking one, because no index reveals ACL changes.
    long restMaxNanos = servers.config().blockingQueryWait().toNanos();
    while (!resting.isEmpty() && age(resting, first(resting)) >= restMaxNanos) {
      makeDue(first(resting));
    }
    if (!resting.isEmpty() && !indexRead.isOpen()) {
      readIndexes();
    }
    roundSize = due.isEmpty() ? 0 : Math.max(roundSize, due.size());
    long share = roundSize * tick.toNanos() / monitor.interval().toNanos() + 1;
    for (long i = Math.max(share, POLLS_PER_TICK_MIN); i > 0 && !due.isEmpty(); i--) {
      QueryFollower next = first(due);
      enqueue(next, requireNonNull(due.remove(next)));
    }
  }

  /** Fetches the index of all checks and that of all services and nodes, with two empty reads. */
  private void readIndexes() {
    if (servers.kind() == ServerKind.AGENT) { // it has no such indexes
      onIndexes(List.of());
      return;
    }
    ConsulAddress server = monitor.server();
    ConsulRequest services =
        ConsulRequest.get(servers.requestDeadline(), "catalog", "services")
            .with(ReadConsistency.STALE)
            .with("node-meta", "_probe:none");
    indexRead =
        readIndex(server, monitor.probeRequest())
            .then(checks -> readIndex(server, services).map(others -> List.of(checks, others)));
    indexRead.onResult(this::onIndexes, failure -> onIndexes(List.of()));
  }

  private Pending<Long> readIndex(ConsulAddress server, ConsulRequest request) {
    return servers.sendTo(server, request).map(response -> response.headers().index().orElse(0));
  }

  /** Makes all resting queries due if an index has changed or could not be read. */
  private void onIndexes(List<Long> found) {
    if (found.isEmpty() || found.contains(0L) || !found.equals(indexes)) {
      List.copyOf(resting.keySet()).forEach(this::makeDue);
      indexes = found;
      changeSeenAt = now();
    }
  }

  private void makeDue(QueryFollower query) {
    resting.remove(query);
    due.put(query, now());
  }

  private void enqueue(QueryFollower query, long sinceNanos) {
    queued.put(query, sinceNanos);
    dispatch.setNoLaterThan(0);
  }

  private void sendQueued() {
    while (reading.size() < SHORT_READS_MAX && !queued.isEmpty()) {
      QueryFollower next = first(queued);
      queued.remove(next);
      reading.add(next);
      next.send(false);
    }
  }

  private static QueryFollower first(Map<QueryFollower, Long> queries) {
    return queries.keySet().iterator().next();
  }

  private long age(Map<QueryFollower, Long> queries, QueryFollower query) {
    Long since = queries.get(query);
    return since == null ? 0 : now() - since;
  }

  private long now() {
    return servers.nanoTime();
  }

  /** Ends the scheduler's own request. The caller closes the queries. */
  void close() {
    indexRead.cancel();
    dispatch.cancel();
  }
}
