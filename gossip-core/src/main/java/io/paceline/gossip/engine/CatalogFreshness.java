package io.paceline.gossip.engine;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.serf.SerfProtocol;
import io.paceline.gossip.swim.SwimProtocol;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Determines the freshness of a member's catalog (rules F2 and F4). It is derived after every input
 * from three questions: has the node found its cluster ({@link ClusterSearch}), is it cut off from
 * it ({@link IsolationDetector}), and has it caught up with its peers' logs? If any of these shows
 * a problem, the catalog is unknown until it has been complete once, and stale from then on.
 */
public final class CatalogFreshness {
  /**
   * The gap between two inputs that indicates that the process was paused. Even an idle engine has
   * an input every few seconds, and after this long, peers have declared the member dead.
   */
  static final Duration PAUSE = Duration.ofSeconds(10);

  /** Why the catalog is not current. */
  private enum Problem {
    JOINING(Cause.LOADING, "joining the cluster"),
    NOT_JOINED(Cause.UNAVAILABLE, "this member has not joined its cluster yet"),
    CATCHING_UP(Cause.LOADING, "loading the catalog from peers"),
    PEERS_IN_DOUBT(Cause.UNAVAILABLE, "the peers of this member have no current catalog either"),
    ISOLATED(
        Cause.UNAVAILABLE,
        "this member has lost contact with most of its peers; if they are gone, use `paceline"
            + " bootstrap`"),
    STOPPED(Cause.STOPPED, "this member has left or stopped");

    final Cause cause;
    final String reason;

    Problem(Cause cause, String reason) {
      this.cause = cause;
      this.reason = reason;
    }
  }

  private final SwimProtocol swim;
  private final SerfProtocol serf;
  private final CatalogProtocol catalog;
  private final ClusterSearch search;
  private final IsolationDetector isolation;
  private final LostPeerChecks lostPeers;

  private boolean wasComplete = true;
  private boolean stopped;
  private long lastInputNanos;
  private @Nullable Long staleSinceNanos;

  CatalogFreshness(
      SwimProtocol swim,
      SerfProtocol serf,
      CatalogProtocol catalog,
      ClusterSearch search,
      IsolationDetector isolation) {
    this.swim = swim;
    this.serf = serf;
    this.catalog = catalog;
    this.search = search;
    this.isolation = isolation;
    this.lostPeers = new LostPeerChecks(serf, swim, isolation);
  }

  void start(long nowNanos) {
    lastInputNanos = nowNanos;
  }

  /** See {@link Command.ExpectCluster}. */
  void expectCluster(long nowNanos, boolean hasSeeds, PreviousRun previous) {
    wasComplete = false;
    search.begin(nowNanos, hasSeeds, previous);
    catalog.catchUp(nowNanos);
  }

  /** Makes the catalog unknown again if a one-member cluster is told to join another cluster. */
  void onJoin(long nowNanos) {
    if (wasComplete && staleSinceNanos == null && !catalog.hasCapablePeer()) {
      expectCluster(nowNanos, false, PreviousRun.UNKNOWN);
    }
  }

  /** See {@link Command.Bootstrap}. */
  void bootstrap() {
    search.end();
    isolation.lostPeers().forEach(isolation::onGone);
  }

  /** Records that the engine has stopped, so the catalog no longer receives changes. */
  void onStopped() {
    stopped = true;
  }

  void afterInput(long nowNanos) {
    int peersUp = Math.max(0, serf.membersUp() - 1);
    boolean wasIsolated = isolation.isolatedSinceNanos() != null;
    isolation.judge(nowNanos, peersUp);
    lostPeers.afterInput(nowNanos);
    boolean wasSearching = search.isSearching();
    search.judge(nowNanos, peersUp, swim.isVerifying());
    if (wasSearching && !search.isSearching() && search.isLong(nowNanos)) {
      catalog.onClusterFoundLate(nowNanos);
    }
    Long isolatedSince = isolation.isolatedSinceNanos();
    boolean isolated = isolatedSince != null;
    if ((wasIsolated && !isolated) || nowNanos - lastInputNanos >= PAUSE.toNanos()) {
      catalog.catchUp(nowNanos);
    }
    catalog.knowsMembers(!search.isSearching() && !isolated && !stopped);
    if (!catalog.isCatchingUp()) {
      wasComplete = true;
      search.end(); // a peer with a complete catalog has found the cluster
    }
    Problem problem = problem(nowNanos, isolated);
    wasComplete |= problem == Problem.PEERS_IN_DOUBT; // it knows as much as they do
    publish(problem, isolatedSince == null ? lastInputNanos : isolatedSince);
    lastInputNanos = nowNanos;
  }

  /** Returns null if the catalog is current. */
  private @Nullable Problem problem(long nowNanos, boolean isolated) {
    if (stopped) {
      return Problem.STOPPED;
    }
    if (isolated) {
      return Problem.ISOLATED;
    }
    if (search.isSearching()) {
      return search.isInFirstAttempts() ? Problem.JOINING : Problem.NOT_JOINED;
    }
    if (!catalog.isCatchingUp()) {
      return null;
    }
    return catalog.isWaitingForPeersInDoubt(nowNanos)
        ? Problem.PEERS_IN_DOUBT
        : Problem.CATCHING_UP;
  }

  private void publish(@Nullable Problem problem, long lastCurrentNanos) {
    if (problem == null) {
      staleSinceNanos = null;
      catalog.freshness(Freshness.CURRENT);
    } else if (wasComplete) {
      long since = staleSinceNanos == null ? lastCurrentNanos : staleSinceNanos;
      staleSinceNanos = since;
      catalog.freshness(
          stopped
              ? problem.cause.stale(since, problem.reason)
              : problem.cause.partial(since, problem.reason));
    } else {
      String detail = problem == Problem.NOT_JOINED ? search.diagnosis() : "";
      catalog.freshness(problem.cause.unknown(problem.reason + detail));
    }
  }
}
