package io.paceline.gossip.internal.engine;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.snapshot.Cause;
import io.paceline.gossip.internal.engine.ClusterSearch.State;
import io.paceline.gossip.internal.replication.CatalogProtocol;
import io.paceline.gossip.internal.serf.SerfProtocol;
import io.paceline.gossip.internal.swim.MajorityCheck;
import io.paceline.gossip.internal.swim.SwimProtocol;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Determines the freshness of a member's catalog (rules F2 and F4). After every input, this class
 * checks that the node has found its cluster ({@link ClusterSearch}), is not isolated ({@link
 * MajorityCheck}), and has caught up with its peers' logs. If any check fails, the catalog is
 * marked unknown, or stale if the member has already become ready.
 */
public final class CatalogFreshness {
  /**
   * A gap this long between inputs means that the process was paused, since even an idle engine
   * gets an input every few seconds. By this point, peers will have declared the member dead.
   */
  static final Duration PAUSE = Duration.ofSeconds(10);

  /**
   * If the cluster search takes this long, peers may have joined through this node in the meantime.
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
  private boolean wasComplete = true;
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
    wasComplete = false;
    search.begin(hasSeeds, previous);
    catalog.catchUp(nowNanos);
  }

  /** Resets the catalog to unknown when a single-node cluster is told to join another cluster. */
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
      // Catching up from a peer with a complete catalog means that the cluster has been found.
      search.end();
      wasComplete = true;
    }
    ready = ready || wasComplete || hasWaitedLongEnough(nowNanos);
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
   * Returns whether to give up waiting and serve an incomplete catalog. Always false if the seeds
   * reject this member, so that a rollout with the wrong key halts.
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
    if (!ready) {
      catalog.freshness(problem.cause.unknown(reason));
      return;
    }
    long since = staleSinceNanos == null ? lastCurrentNanos : staleSinceNanos;
    staleSinceNanos = since;
    if (stopped) {
      catalog.freshness(problem.cause.stale(since, reason));
    } else if (wasComplete) {
      catalog.freshness(problem.cause.partial(since, reason));
    } else {
      catalog.freshness(problem.cause.neverComplete(since, reason));
    }
  }
}
