package io.paceline.consul.client;

import io.paceline.consul.client.WireRequest.Reuse;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs any number of blocking queries on the catalog over few connections (rule A3).
 *
 * <p>A query is <em>held</em> by its server if the {@link WatchBudget} allows that. Any other query
 * is <em>parked</em> here, and polled while {@link CatalogActivity} reports changes. The caller
 * sees no difference: it gets a response when the index has changed, or when the wait is over.
 *
 * <p>This class belongs to the driver's thread.
 */
public final class WatchScheduler {
  /** The largest number of held queries. */
  public static final int HELD_MAX = 64;

  /** The limit on concurrent pipelined reads, which share a connection. */
  private static final int PIPELINED_MAX = 48;

  /** The limit on other concurrent reads. It leaves connections for the registration. */
  private static final int UNPIPELINED_MAX = 6;

  private static final long TICK_NANOS = Duration.ofMillis(1_250).toNanos();
  private static final int POLLS_PER_TICK_MIN = 16;

  /** The delay between a change and the first poll. A follower learns of a commit within 100 ms. */
  private static final long REPLICATION_NANOS = Duration.ofMillis(150).toNanos();

  /** How old the index of a new query may be, because callers pause between their queries. */
  private static final long INDEX_AGE_MAX_NANOS = Duration.ofMinutes(1).toNanos();

  /** How long a query is held before another may displace it, which closes a connection. */
  private static final long HELD_MIN_NANOS = Duration.ofSeconds(10).toNanos();

  /**
   * The longest wait behind a proxy. HAProxy keeps the server's connection of an aborted request
   * until the response, so parking a query frees that connection only when its wait ends.
   */
  private static final Duration PROXIED_WAIT = Duration.ofSeconds(20);

  private final ServerGroup servers;
  private final WatchBudget budget;
  private final CatalogActivity activity;
  private final Alarm tick;

  // Each is ordered by the time of the last request.
  private final Set<Read> held = new LinkedHashSet<>();
  private final Set<Read> parked = new LinkedHashSet<>();

  // The reads that do not block, including polls.
  private final Set<Read> queued = new LinkedHashSet<>();
  private final Set<Read> running = new LinkedHashSet<>();

  private boolean paused; // until the next tick
  private @Nullable ConsulAddress probed;
  private Duration round = Duration.ofSeconds(10);

  /** One call of {@link #send}. */
  private final class Read {
    final ConsulAddress server;
    final ConsulRequest request;
    final Pending<ConsulResponse> result = new Pending<>();
    final long waitEndsAt;
    Pending<ConsulResponse> exchange = new Pending<>();
    long sentAt;

    Read(ConsulAddress server, ConsulRequest request) {
      this.server = server;
      this.request = request;
      this.waitEndsAt = now() + request.blockingWait().toNanos();
    }

    boolean isWaitOver() {
      return now() - waitEndsAt >= 0;
    }

    boolean isDue() {
      boolean inCatalog = !request.segments().get(0).equals("session");
      return isWaitOver() || (inCatalog && activity.mayHaveChangedSince(sentAt));
    }
  }

  WatchScheduler(ServerGroup servers) {
    this.servers = servers;
    this.tick = new Alarm(servers.driver(), this::onTick);
    this.budget = new WatchBudget(servers, this::applyBudget);
    this.activity = new CatalogActivity(servers, this::onActivity);
  }

  /**
   * Like {@link ServerGroup#sendTo}, for a read that may block. Sessions are not part of the
   * catalog, so a parked query for them is polled only when its wait is over.
   */
  public Pending<ConsulResponse> send(ConsulAddress server, ConsulRequest request) {
    Read read = new Read(server, request);
    read.result.onCancel(() -> abort(read));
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
   * @param index the index of the probe's response
   * @param interval the probe interval, within which all parked queries are polled
   */
  public void onProbe(ConsulAddress server, long index, Duration interval) {
    if (!server.equals(probed) || activity.hasMissed(index)) {
      activity.reset();
    }
    probed = server;
    round = interval;
    if (!held.isEmpty()) {
      budget.refresh(server);
    }
  }

  /** Returns whether this process could free several connections for other clients. */
  public boolean holdsMany() {
    return servers.kind() == ServerKind.CONSUL && held.size() > WatchBudget.OTHER_CONNECTIONS;
  }

  /** Has the query for this path held if possible, because its result is about to change. */
  public void expectChange(List<String> path) {
    for (Read read : List.copyOf(parked)) {
      if (read.request.segments().equals(path) && makeRoom()) {
        hold(read);
      }
    }
  }

  /**
   * Yields to the registration after any request has been refused: the polls pause for a moment.
   */
  void onFailure(ConsulException e) {
    budget.onFailure(e);
    if (e.kind() == Kind.RATE_LIMITED && !parked.isEmpty() && !paused) {
      pause();
    }
  }

  private void pause() {
    paused = true;
    tick.set(servers.random().nextLong(TICK_NANOS, 4 * TICK_NANOS));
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
        && now() - first(held).sentAt >= HELD_MIN_NANOS) {
      park(first(held));
    }
    return held.size() < budget.watches();
  }

  private void hold(Read read) {
    withdraw(read);
    held.add(read);
    read.sentAt = now();
    block(read);
  }

  private void block(Read read) {
    long partEndsAt = now() + PROXIED_WAIT.toNanos();
    long index = read.request.index();
    boolean inParts =
        budget.isProvisional() && read.request.blockingWait().compareTo(PROXIED_WAIT) > 0;
    ConsulRequest request =
        inParts ? withoutWait(read.request).blocking(index, PROXIED_WAIT) : read.request;
    read.exchange = servers.sendTo(read.server, request);
    read.exchange.onResult(
        response -> {
          boolean unchanged = response.headers().index().orElse(0) == index;
          if (inParts && unchanged && now() - partEndsAt >= 0 && !read.isWaitOver()) {
            block(read);
          } else {
            complete(read, response);
          }
        },
        e -> fail(read, e));
  }

  private void park(Read read) {
    withdraw(read);
    parked.add(read);
    read.sentAt = now() - INDEX_AGE_MAX_NANOS;
    if (!tick.isSet()) {
      activity.reset();
      tick.set(TICK_NANOS);
    }
  }

  /** Polls soon, unless the last poll was so recent that the next tick will do. */
  private void onActivity() {
    if (!paused && parked.stream().allMatch(read -> now() - read.sentAt >= TICK_NANOS / 2)) {
      tick.set(REPLICATION_NANOS);
    }
  }

  private void onTick() {
    if (!paused && running.stream().anyMatch(this::isSlowPoll)) {
      pause(); // more polls would only add to the server's load
      return;
    }
    paused = false;
    if (parked.isEmpty()) {
      activity.reset();
      return;
    }
    tick.set(TICK_NANOS);
    activity.watch(probed == null ? first(parked).server : probed);
    List<Read> due =
        parked.stream()
            .filter(Read::isDue)
            .filter(read -> !queued.contains(read) && !running.contains(read))
            .limit(Math.max(POLLS_PER_TICK_MIN, parked.size() * TICK_NANOS / round.toNanos() + 1))
            .toList();
    due.forEach(parked::remove);
    parked.addAll(due);
    due.forEach(this::enqueue);
  }

  private boolean isSlowPoll(Read read) {
    return parked.contains(read) && now() - read.sentAt >= TICK_NANOS * 3 / 4;
  }

  private void enqueue(Read read) {
    read.sentAt = now();
    queued.add(read);
    sendQueued();
  }

  private void sendQueued() {
    while (!queued.isEmpty()) {
      Read read = first(queued);
      ConsulRequest request = withoutWait(read.request);
      if (running.size()
          >= (request.reuse() == Reuse.PIPELINED ? PIPELINED_MAX : UNPIPELINED_MAX)) {
        return;
      }
      queued.remove(read);
      if (now() - read.sentAt > request.deadline().toNanos()) { // its result must not stay current
        ConsulException late = new ConsulException(Kind.OVERLOADED, "too many reads are queued");
        servers.driver().execute(() -> fail(read, late));
      } else {
        running.add(read);
        read.exchange = servers.sendTo(read.server, request);
        read.exchange.onResult(response -> onResponse(read, response), e -> fail(read, e));
      }
    }
  }

  private ConsulRequest withoutWait(ConsulRequest request) {
    ConsulRequest once = request.nonBlocking(servers.requestDeadline());
    if (servers.kind() == ServerKind.AGENT) {
      // An agent may have to load the service first. Index 0 selects the pool for slow requests.
      return once.with("index", "0");
    }
    return once.query().containsKey("stale") ? once.with(Reuse.PIPELINED) : once;
  }

  private void onResponse(Read read, ConsulResponse response) {
    if (read.isWaitOver()) {
      complete(read, response);
    } else if (response.headers().index().orElse(0) != read.request.index()) {
      makeRoom(); // for the caller's next query, because what has changed may soon change again
      complete(read, response);
    } else {
      running.remove(read);
      sendQueued();
    }
  }

  private void complete(Read read, ConsulResponse response) {
    withdraw(read);
    read.result.complete(response);
  }

  private void fail(Read read, ConsulException e) {
    if (e.kind() == Kind.RATE_LIMITED) {
      withdraw(read);
    } else {
      abort(read);
    }
    read.result.fail(e);
  }

  private void abort(Read read) {
    if (parked.contains(read)) { // the same fault may have silenced the query for the activity
      activity.reset();
    }
    withdraw(read);
    if (parked.isEmpty()) {
      activity.reset();
      tick.cancel();
    }
  }

  private void withdraw(Read read) {
    read.exchange.cancel();
    held.remove(read);
    parked.remove(read);
    queued.remove(read);
    if (running.remove(read) && !queued.isEmpty()) {
      servers.driver().execute(this::sendQueued);
    }
  }

  private static Read first(Set<Read> reads) {
    return reads.iterator().next();
  }

  private long now() {
    return servers.nanoTime();
  }
}
