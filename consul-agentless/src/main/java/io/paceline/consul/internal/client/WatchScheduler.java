package io.paceline.consul.internal.client;

import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.internal.client.WireRequest.Reuse;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes any number of blocking catalog queries over a small number of connections (rule A3).
 *
 * <p>If the {@link WatchBudget} allows, a query is <em>held</em> open on the server. Otherwise it
 * is <em>parked</em> locally, and its index is polled whenever {@link CatalogActivity} reports a
 * change. Either way, the caller gets a response when the index changes or the wait time elapses.
 *
 * <p>An aborted query counts against the server's connection limit until its wait time elapses. The
 * scheduler therefore uses a short wait for queries that may soon be aborted, and rarely evicts
 * held queries.
 *
 * <p>This class is confined to the driver thread.
 */
public final class WatchScheduler {
  /** The limit on concurrent pipelined reads, which share a connection. */
  private static final int PIPELINED_MAX = 48;

  /**
   * The limit on concurrent non-pipelined reads, low enough to leave connections free for
   * registration requests.
   */
  private static final int UNPIPELINED_MAX = 6;

  private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int POLLS_PER_TICK_MIN = 32;

  /**
   * How long to wait after a change before polling, so that it can replicate. Followers learn of a
   * commit within 100 ms.
   */
  private static final long REPLICATION_NANOS = Duration.ofMillis(250).toNanos();

  /** The minimum interval between evictions of held queries. */
  private static final long DISPLACE_NANOS = Duration.ofSeconds(10).toNanos();

  /** The wait time for blocking queries while the watch budget is still provisional. */
  private static final Duration TRIAL_WAIT = Duration.ofSeconds(15);

  private final ServerGroup servers;

  /**
   * Whether the servers are Paceline agents. Unlike Consul servers, agents have neither a
   * catalog-wide index nor a tight connection limit.
   */
  private final boolean agents;

  private final WatchBudget budget;
  private final CatalogActivity activity;
  private final Alarm tick;
  private final Alarm polls;

  // Both sets are ordered by last request time, oldest first.
  private final Set<Read> held = new LinkedHashSet<>();
  private final Set<Read> parked = new LinkedHashSet<>();

  /**
   * The queues for non-blocking reads, one per reuse mode, so that reads waiting for the leader do
   * not delay stale reads.
   */
  private final Map<Reuse, Lane> lanes = new EnumMap<>(Reuse.class);

  private int lent; // the number of watches that forwarded queries are using
  private long displacedAt;
  private long catalogChanges;
  private @Nullable ConsulAddress probed;
  private Duration round = Duration.ofSeconds(10);

  /** The state of a single {@link #send} call. */
  private final class Read {
    final ConsulAddress server;
    final ConsulRequest request;
    final Pending<ConsulResponse> result = new Pending<>();
    final long waitEndsAt;
    Pending<ConsulResponse> exchange = new Pending<>();
    @Nullable Lane lane; // null unless a non-blocking request is queued or running
    long queuedAt;
    boolean due; // whether the catalog may have changed since the last poll

    Read(ConsulAddress server, ConsulRequest request) {
      this.server = server;
      this.request = request;
      this.waitEndsAt = now() + request.blockingWait().toNanos();
    }

    boolean hasChanged(ConsulResponse response) {
      return response.headers().index().orElse(0) != request.index();
    }

    boolean isWaitOver() {
      return now() - waitEndsAt >= 0;
    }
  }

  /** Limits the number of concurrent reads for one connection reuse mode and queues the excess. */
  private final class Lane {
    private final int runningMax;
    private final Set<Read> queued = new LinkedHashSet<>();
    private int running;

    Lane(Reuse reuse) {
      this.runningMax = reuse == Reuse.PIPELINED ? PIPELINED_MAX : UNPIPELINED_MAX;
    }

    void add(Read read) {
      read.lane = this;
      read.queuedAt = now();
      queued.add(read);
      sendQueued();
    }

    void remove(Read read) {
      read.lane = null;
      if (!queued.remove(read)) {
        running--;
        servers.driver().execute(this::sendQueued);
      }
    }

    private void sendQueued() {
      while (!queued.isEmpty() && running < runningMax) {
        Read read = first(queued);
        queued.remove(read);
        running++;
        ConsulRequest request = withoutWait(read);
        if (now() - read.queuedAt > request.deadline().toNanos()) {
          // The read timed out in the queue. Fail it so that its previous result is no longer
          // treated as current.
          ConsulException late = new ConsulException(Kind.OVERLOADED, "too many reads are queued");
          servers.driver().execute(() -> fail(read, late));
        } else {
          read.exchange = servers.sendTo(read.server, request);
          read.exchange.onResult(response -> onResponse(read, response), e -> fail(read, e));
        }
      }
    }
  }

  WatchScheduler(ServerGroup servers) {
    this.servers = servers;
    this.displacedAt = servers.nanoTime();
    this.tick = new Alarm(servers.driver(), this::onTick);
    this.polls = new Alarm(servers.driver(), this::pollDue);
    this.agents = servers.kind() == ServerKind.AGENT;
    this.budget = new WatchBudget(servers, /* limited= */ !agents, this::applyBudget);
    this.activity = new CatalogActivity(servers, this::onActivity);
  }

  /** Like {@link ServerGroup#sendTo}, but for a catalog read that may block. */
  public Pending<ConsulResponse> send(ConsulAddress server, ConsulRequest request) {
    Read read = new Read(server, request);
    read.result.onCancel(() -> withdraw(read));
    if (request.index() == 0) {
      enqueue(read);
    } else if (held.size() < slots()) {
      hold(read);
    } else {
      park(read);
    }
    budget.refresh(server);
    return read.result;
  }

  /**
   * Records a successful probe and uses the probed server to watch for catalog changes.
   *
   * @param index the catalog index
   * @param interval the probe interval; polling is paced to cover all parked queries in this time
   */
  public void onProbe(ConsulAddress server, long index, Duration interval) {
    probed = server;
    round = interval;
    activity.onProbe(server, index);
    if (!held.isEmpty() || !parked.isEmpty() || lent > 0) {
      budget.refresh(server);
    }
  }

  /**
   * Returns whether this process has several blocking queries open, tying up connections that other
   * clients could use.
   */
  public boolean holdsMany() {
    return !agents && held.size() + lent > 3;
  }

  /** Returns the server that was in contact with a leader when it was last probed. */
  public Optional<ConsulAddress> probed() {
    return Optional.ofNullable(probed);
  }

  /** Lends a spare watch to a forwarded query, and returns false if there is none. */
  public boolean lend() {
    budget.refresh(probed().orElseGet(servers::current));
    boolean spare = held.size() < slots();
    lent += spare ? 1 : 0;
    return spare;
  }

  /** Takes back a watch. This process's own parked queries have the first claim to it. */
  public void takeBack() {
    lent--;
    applyBudget();
  }

  /** Returns how long a server may hold a forwarded query. */
  public Duration waitMax() {
    return budget.isOnTrial() ? TRIAL_WAIT : servers.blockingWait();
  }

  private int slots() {
    return Math.max(0, budget.watches() - lent);
  }

  /** Polls the parked query for this path ahead of its turn, unless a poll is already running. */
  public void pollNow(List<String> path) {
    for (Read read : List.copyOf(parked)) {
      if (read.request.segments().equals(path) && read.lane == null) {
        enqueue(read);
      }
    }
  }

  /** Stops watching the catalog index. Watching resumes if any query is still parked. */
  public void onCatalogClosed() {
    activity.abort();
  }

  /** Reports a failed request to the watch budget. Called for all requests, not just watches. */
  void onFailure(ConsulException e) {
    budget.onFailure(e);
  }

  private void applyBudget() {
    while (held.size() > slots()) {
      park(first(held));
    }
    while (held.size() < slots() && !parked.isEmpty()) {
      hold(first(parked));
    }
  }

  /**
   * Returns whether another blocking query can be held. If no slot is free, first tries to park the
   * least recently active query.
   */
  private boolean makeRoom() {
    if (!held.isEmpty() && held.size() == slots() && now() - displacedAt >= DISPLACE_NANOS) {
      displacedAt = now();
      park(first(held));
    }
    return held.size() < slots();
  }

  private void hold(Read read) {
    withdraw(read);
    held.add(read);
    if (budget.isOnTrial() && read.request.blockingWait().compareTo(TRIAL_WAIT) > 0) {
      ConsulRequest once = read.request.nonBlocking(servers.requestDeadline());
      read.exchange = servers.sendTo(read.server, once.blocking(read.request.index(), TRIAL_WAIT));
      read.exchange.onResult(response -> onTrialResponse(read, response), e -> fail(read, e));
    } else {
      read.exchange = servers.sendTo(read.server, read.request);
      read.exchange.onResult(response -> complete(read, response), e -> fail(read, e));
    }
  }

  private void onTrialResponse(Read read, ConsulResponse response) {
    if (!read.hasChanged(response) && !read.isWaitOver()) {
      hold(read);
    } else {
      complete(read, response);
    }
  }

  private void park(Read read) {
    withdraw(read);
    parked.add(read);
    // Poll at least once, because the catalog may have changed since the caller's previous query.
    read.due = true;
    tick.setNoLaterThan(TICK_NANOS);
  }

  private void onTick() {
    if (parked.isEmpty()) {
      return;
    }
    tick.set(TICK_NANOS);
    polls.setNoLaterThan(REPLICATION_NANOS);
    if (agents) {
      onActivity();
    } else {
      pollCatalogIndex();
    }
  }

  /** Looks for changes to the catalog. Call it every second while a query is parked. */
  public void pollCatalogIndex() {
    activity.poll(probed().orElseGet(servers::current));
  }

  /** Returns a number that grows whenever the catalog may have changed. */
  public long catalogChanges() {
    return catalogChanges;
  }

  private void onActivity() {
    catalogChanges++;
    parked.forEach(read -> read.due = true);
    polls.set(REPLICATION_NANOS);
  }

  private void pollDue() {
    List<Read> due =
        parked.stream()
            .filter(read -> read.due || read.isWaitOver())
            .filter(read -> read.lane == null)
            .limit(Math.max(POLLS_PER_TICK_MIN, parked.size() * TICK_NANOS / round.toNanos() + 1))
            .toList();
    for (Read read : due) {
      read.due = false;
      parked.remove(read);
      if (!read.isWaitOver()) {
        parked.add(read);
      }
      enqueue(read);
    }
  }

  private void enqueue(Read read) {
    lanes.computeIfAbsent(withoutWait(read).reuse(), Lane::new).add(read);
  }

  private ConsulRequest withoutWait(Read read) {
    ConsulRequest once = read.request.nonBlocking(servers.requestDeadline());
    if (agents) {
      // The read may be slow if the agent has to load the service first, so set index=0 to route it
      // to the blocking query pool.
      return once.with("index", "0");
    }
    if (parked.contains(read)) {
      return once.indexOnly();
    }
    return once.query().containsKey("stale") ? once.with(Reuse.PIPELINED) : once;
  }

  private void onResponse(Read read, ConsulResponse response) {
    if (!parked.contains(read)) {
      complete(read, response);
    } else if (read.hasChanged(response)) {
      // A result that just changed is likely to change again, so try to free a slot for the
      // caller's next query.
      makeRoom();
      withdraw(read);
      enqueue(read);
    } else {
      leaveLane(read);
    }
  }

  private void complete(Read read, ConsulResponse response) {
    withdraw(read);
    read.result.complete(response);
  }

  private void fail(Read read, ConsulException e) {
    withdraw(read);
    read.result.fail(e);
  }

  private void withdraw(Read read) {
    read.exchange.cancel();
    held.remove(read);
    parked.remove(read);
    leaveLane(read);
  }

  private static void leaveLane(Read read) {
    if (read.lane != null) {
      read.lane.remove(read);
    }
  }

  private static Read first(Set<Read> reads) {
    return reads.iterator().next();
  }

  private long now() {
    return servers.nanoTime();
  }
}
