package io.paceline.gossip.engine;

import io.paceline.catalog.Freshness;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.serf.SerfProtocol;
import io.paceline.gossip.swim.SwimProtocol;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * States the freshness of a member's catalog (ADR 69 and 70). It is derived after every input from
 * three questions: has the node found its cluster ({@link ClusterSearch}), is it cut off from it
 * ({@link IsolationDetector}), and has it caught up with its peers' logs? Until the first complete
 * catalog a negative answer means unknown; afterwards it means stale.
 */
public final class CatalogFreshness {
  /** An idle engine has an input every few seconds. After this gap, peers have declared it dead. */
  static final Duration PAUSE = Duration.ofSeconds(10);

  private static final String JOINING = "joining the cluster";
  private static final String NOT_JOINED = "no seed or former peer has answered yet";
  private static final String CATCHING_UP = "loading the catalog from peers";
  private static final String ISOLATED = "this member has lost contact with most of its peers";
  private static final String STOPPED = "this member has left or stopped";

  private final SwimProtocol swim;
  private final SerfProtocol serf;
  private final CatalogProtocol catalog;
  private final ClusterSearch search;
  private final IsolationDetector isolation;

  private boolean wasComplete = true;
  private boolean stopped;
  private long lastInputNanos;
  private @Nullable Long staleSinceNanos;

  CatalogFreshness(
      SwimProtocol swim,
      SerfProtocol serf,
      CatalogProtocol catalog,
      SeedJoiner seeds,
      IsolationDetector isolation) {
    this.swim = swim;
    this.serf = serf;
    this.catalog = catalog;
    this.search = new ClusterSearch(seeds);
    this.isolation = isolation;
  }

  /** Whether a member's catalog with this freshness is expected to be current in a moment. */
  public static boolean isArriving(Freshness freshness) {
    return freshness.reason().equals(JOINING) || freshness.reason().equals(CATCHING_UP);
  }

  /** Whether a member's catalog is stale only because the member was told to leave or stop. */
  public static boolean isStopped(Freshness freshness) {
    return freshness.reason().equals(STOPPED);
  }

  void start(long nowNanos) {
    lastInputNanos = nowNanos;
  }

  /** See {@link Command.ExpectCluster}. */
  void expectCluster(long nowNanos, boolean hasSeeds, int rememberedPeers) {
    wasComplete = false;
    search.begin(nowNanos, hasSeeds, rememberedPeers);
    catalog.catchUp(nowNanos);
  }

  /** A cluster of one that is told to join another starts again without a complete catalog. */
  void onJoin(long nowNanos) {
    if (wasComplete && staleSinceNanos == null && !catalog.hasCapablePeer()) {
      expectCluster(nowNanos, false, 0);
    }
  }

  /** Changes no longer arrive. */
  void onStopped() {
    stopped = true;
  }

  void afterInput(long nowNanos) {
    int peersUp = Math.max(0, serf.membersUp() - 1);
    boolean wasIsolated = isolation.isolatedSinceNanos() != null;
    isolation.judge(nowNanos, peersUp);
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
    publish(reason(isolated), isolatedSince == null ? lastInputNanos : isolatedSince);
    lastInputNanos = nowNanos;
  }

  /** Why the catalog is not current; null if it is. */
  private @Nullable String reason(boolean isolated) {
    if (stopped) {
      return STOPPED;
    }
    if (isolated) {
      return ISOLATED;
    }
    if (search.isSearching()) {
      return search.isPromising() ? JOINING : NOT_JOINED;
    }
    return catalog.isCatchingUp() ? CATCHING_UP : null;
  }

  private void publish(@Nullable String reason, long lastCurrentNanos) {
    if (reason == null) {
      staleSinceNanos = null;
      catalog.freshness(Freshness.CURRENT);
    } else if (wasComplete) {
      long since = staleSinceNanos == null ? lastCurrentNanos : staleSinceNanos;
      staleSinceNanos = since;
      catalog.freshness(
          stopped ? Freshness.stale(since, reason) : Freshness.partial(since, reason));
    } else {
      catalog.freshness(Freshness.unknown(reason));
    }
  }
}
