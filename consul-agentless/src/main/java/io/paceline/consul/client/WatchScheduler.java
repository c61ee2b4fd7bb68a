package io.paceline.consul.client;

import io.paceline.consul.client.WireRequest.Reuse;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs any number of blocking queries on the catalog over few connections (rule A3).
 *
 * <p>A query is <em>held</em> by its server if the {@link WatchBudget} allows that. Any other query
 * is <em>parked</em> here, and its index is polled after {@link CatalogActivity} has reported a
 * change. The caller sees no difference: it gets a response when the index has changed, or when the
 * wait is over.
 *
 * <p>A server counts the connection of an aborted query until that query's wait is over. So queries
 * that may soon be aborted get a short wait, and held queries are rarely displaced.
 *
 * <p>This class is confined to the driver thread.
 */
public final class WatchScheduler {
  /** The limit on concurrent pipelined reads, which share a connection. */
  private static final int PIPELINED_MAX = 48;

  /** The limit on other concurrent reads. It leaves connections for the registration. */
  private static final int UNPIPELINED_MAX = 6;

  private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int POLLS_PER_TICK_MIN = 32;

  /** The delay between a change and the polls. A follower learns of a commit within 100 ms. */
  private static final long REPLICATION_NANOS = Duration.ofMillis(250).toNanos();

  /** The minimum time between two displacements of a held query. */
  private static final long DISPLACE_NANOS = Duration.ofSeconds(10).toNanos();

  /** The wait of held queries while the budget is on trial. */
  private static final Duration TRIAL_WAIT = Duration.ofSeconds(15);

  private final ServerGroup servers;

  /** Whether the servers are agents, which have no catalog index and no low connection limit. */
  private final boolean agents;

  private final WatchBudget budget;
  private final CatalogActivity activity;
  private final Alarm tick;
  private final Alarm polls;

  // Each is ordered by the time of the last request.
  private final Set<Read> held = new LinkedHashSet<>();
  private final Set<Read> parked = new LinkedHashSet<>();

  /**
   * The lanes for non-blocking reads. They are separate so that reads waiting for the leader do not
   * hold up stale reads.
   */
  private final Map<Reuse, Lane> lanes = new EnumMap<>(Reuse.class);

  private long displacedAt;
  private @Nullable ConsulAddress probed;
  private Duration round = Duration.ofSeconds(10);

  /** One call of {@link #send}. */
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

  /** Limits the concurrent reads that use connections in the same way, and queues the rest. */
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
          // The read fails, so that its last result does not stay current.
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
    } else if (held.size() < budget.watches()) {
      hold(read);
    } else {
      park(read);
    }
    budget.refresh(server);
    return read.result;
  }

  /**
   * Records a successful probe. The catalog's activity is watched at the probed server.
   *
   * @param index the catalog's index
   * @param interval the probe interval, within which all parked queries are polled
   */
  public void onProbe(ConsulAddress server, long index, Duration interval) {
    if (!server.equals(probed)) {
      activity.reset();
    }
    probed = server;
    round = interval;
    activity.onProbe(index);
    if (!held.isEmpty() || !parked.isEmpty()) {
      budget.refresh(server);
    }
  }

  /** Returns whether this process could free several connections for other clients. */
  public boolean holdsMany() {
    return !agents && held.size() > 3;
  }

  /**
   * Turns a parked query for this path into a held one if possible, because its result is about to
   * change.
   */
  public void expectChange(List<String> path) {
    for (Read read : List.copyOf(parked)) {
      if (read.request.segments().equals(path) && makeRoom()) {
        hold(read);
      }
    }
  }

  /** Aborts the requests for the catalog's index. They resume if a query is still parked. */
  public void onCatalogClosed() {
    activity.abort();
  }

  /** Records the failure of a request of any kind. */
  void onFailure(ConsulException e) {
    budget.onFailure(e);
  }

  private void applyBudget() {
    while (held.size() > budget.watches()) {
      park(first(held));
    }
    while (held.size() < budget.watches() && !parked.isEmpty()) {
      hold(first(parked));
    }
  }

  /** Parks the quietest query if necessary, and returns whether another one can now be held. */
  private boolean makeRoom() {
    if (!held.isEmpty()
        && held.size() == budget.watches()
        && now() - displacedAt >= DISPLACE_NANOS) {
      displacedAt = now();
      park(first(held));
    }
    return held.size() < budget.watches();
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
    read.due = true; // callers pause between their queries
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
      activity.poll(probed == null ? first(parked).server : probed);
    }
  }

  private void onActivity() {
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
      // An agent may have to load the service first. Index 0 selects the pool for slow requests.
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
      makeRoom(); // for the caller's next query, because a recent change makes another one likely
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
