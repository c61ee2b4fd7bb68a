package io.paceline.gossip.engine;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.gossip.engine.ClusterSearch.State;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.serf.SerfProtocol;
import io.paceline.gossip.swim.MajorityCheck;
import io.paceline.gossip.swim.SwimProtocol;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Determines the freshness of a member's catalog (rules F2 and F4). It is derived after every input
 * from three questions: has the node found its cluster ({@link ClusterSearch}), is it isolated
 * ({@link MajorityCheck}), and has it caught up with its peers' logs? If any of these shows a
 * problem, the catalog is unknown until the member is ready, and stale from then on.
 */
public final class CatalogFreshness {
  /**
   * The gap between two inputs that indicates that the process was paused. Even an idle engine has
   * an input every few seconds, and after this long, peers have declared the member dead.
   */
  static final Duration PAUSE = Duration.ofSeconds(10);

  /**
   * The duration after which a cluster search counts as long. By then, peers may have joined
   * through this node.
   */
  private static final Duration LONG_SEARCH = Duration.ofSeconds(2);

  /** Why the catalog is not current. */
  private enum Problem {
    JOINING(Cause.LOADING, "joining the cluster"),
    NOT_JOINED(Cause.UNAVAILABLE, "this member has not joined its cluster yet"),
    CATCHING_UP(Cause.LOADING, "loading the catalog from peers"),
    STALLED(Cause.UNAVAILABLE, "no peer has sent this member a complete catalog"),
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

  private boolean ready = true;
  private boolean wasIsolated;
  private boolean stopped;
  private long lastInputNanos;
  private @Nullable Long staleSinceNanos;

  CatalogFreshness(
      SwimProtocol swim, SerfProtocol serf, CatalogProtocol catalog, ClusterSearch search) {
    this.swim = swim;
    this.serf = serf;
    this.catalog = catalog;
    this.search = search;
  }

  void start(long nowNanos) {
    lastInputNanos = nowNanos;
  }

  /** See {@link Command.ExpectCluster}. */
  void expectCluster(long nowNanos, boolean hasSeeds, PreviousRun previous) {
    ready = false;
    search.begin(hasSeeds, previous);
    catalog.catchUp(nowNanos);
  }

  /** Makes the catalog unknown again if a one-member cluster is told to join another cluster. */
  void onJoin(long nowNanos) {
    if (ready && staleSinceNanos == null && !catalog.hasCapablePeer()) {
      expectCluster(nowNanos, false, PreviousRun.UNKNOWN);
    }
  }

  /** See {@link Command.Bootstrap}. */
  void bootstrap(long nowNanos) {
    search.end();
    swim.majority().accept(nowNanos);
  }

  /** Records that the engine has stopped, so the catalog no longer receives changes. */
  void onStopped() {
    stopped = true;
  }

  void afterInput(long nowNanos) {
    updateSearch(nowNanos);
    Long isolatedSince = swim.majority().isolatedSinceNanos();
    boolean isolated = isolatedSince != null;
    if ((wasIsolated && !isolated) || nowNanos - lastInputNanos >= PAUSE.toNanos()) {
      catalog.catchUp(nowNanos);
    }
    catalog.knowsMembers(search.state() == State.OVER && !isolated && !stopped);
    if (!catalog.isCatchingUp()) {
      search.end(); // a peer with a complete catalog has found the cluster
    }
    ready = ready || !catalog.isCatchingUp() || hasWaitedLongEnough(nowNanos);
    publish(problem(nowNanos, isolated), isolatedSince == null ? lastInputNanos : isolatedSince);
    wasIsolated = isolated;
    lastInputNanos = nowNanos;
  }

  private int peersUp() {
    return Math.max(0, serf.membersUp() - 1);
  }

  private void updateSearch(long nowNanos) {
    if (search.state() != State.OVER) {
      search.update(nowNanos, peersUp(), swim.isVerifying());
      if (search.state() == State.OVER && search.isOlderThan(LONG_SEARCH, nowNanos)) {
        catalog.onClusterFoundLate(nowNanos);
      }
    }
  }

  /**
   * Returns whether to serve an incomplete catalog. A member that is rejected by its seeds never
   * serves one, so that a rollout with the wrong key halts.
   */
  private boolean hasWaitedLongEnough(long nowNanos) {
    return search.isOlderThan(ClusterSearch.TIMEOUT, nowNanos)
        && catalog.isCatchUpStalled(nowNanos)
        && !search.isRejected(peersUp())
        && !stopped;
  }

  /** Returns the reason why the catalog is not current, or null if it is current. */
  private @Nullable Problem problem(long nowNanos, boolean isolated) {
    if (stopped) {
      return Problem.STOPPED;
    }
    if (isolated) {
      return Problem.ISOLATED;
    }
    if (!catalog.isCatchingUp()) {
      return null;
    }
    return switch (search.state()) {
      case NOT_STARTED, JOINING -> Problem.JOINING;
      case RETRYING, REJECTED -> Problem.NOT_JOINED;
      case OVER -> catalog.isCatchUpStalled(nowNanos) ? Problem.STALLED : Problem.CATCHING_UP;
    };
  }

  private void publish(@Nullable Problem problem, long lastCurrentNanos) {
    if (problem == null) {
      staleSinceNanos = null;
      catalog.freshness(Freshness.CURRENT);
      return;
    }
    String reason =
        problem == Problem.NOT_JOINED ? problem.reason + search.diagnosis() : problem.reason;
    if (ready) {
      long since = staleSinceNanos == null ? lastCurrentNanos : staleSinceNanos;
      staleSinceNanos = since;
      catalog.freshness(
          stopped ? problem.cause.stale(since, reason) : problem.cause.partial(since, reason));
    } else {
      catalog.freshness(problem.cause.unknown(reason));
    }
  }
}
