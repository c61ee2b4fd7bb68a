package io.paceline.gossip.engine;

import java.time.Duration;

/**
 * Decides whether a node that starts is still looking for its cluster (rule F3).
 *
 * <p>The search ends at once when a seed leads to a peer, or half of the former peers are back.
 * Having some peer is not enough: it may have joined through this node, and be just as cut off. So
 * in any other case the node waits for {@link #PATIENCE}, in which members that start together find
 * each other. While a node is alone although its seeds name other hosts, that time runs only if it
 * has evidence that its cluster has no other member. Silence is no evidence, because a cut looks
 * the same. An operator ends that wait with {@link Command.Bootstrap}.
 */
final class ClusterSearch {
  /** Covers four attempts of a peer that dials this node as its seed. */
  static final Duration PATIENCE = Duration.ofSeconds(20);

  private static final Duration LONG = Duration.ofSeconds(2);

  private final SeedJoiner seeds;
  private final Rejoiner formerPeers;

  private boolean searching;
  private boolean needsSeed;
  private PreviousRun previous = PreviousRun.UNKNOWN;
  private long peersExpected;
  private long sinceNanos;

  ClusterSearch(SeedJoiner seeds, Rejoiner formerPeers) {
    this.seeds = seeds;
    this.formerPeers = formerPeers;
  }

  /**
   * Starts a search. If there is neither a seed that it needs nor a former peer, it ends when the
   * seeds have been tried once.
   */
  void begin(long nowNanos, boolean needsSeed, PreviousRun previous) {
    this.searching = true;
    this.needsSeed = needsSeed;
    this.previous = previous;
    this.peersExpected = previous.peers().stream().filter(PreviousRun.Peer::mayRun).count();
    this.sinceNanos = nowNanos;
  }

  boolean isSearching() {
    return searching;
  }

  /** Whether the first attempts are about to begin, or still under way. */
  boolean isPromising() {
    return (needsSeed && !seeds.hasSeeds()) || seeds.isTrying();
  }

  /** Whether the search has gone on for so long that peers may have joined through this node. */
  boolean isLong(long nowNanos) {
    return nowNanos - sinceNanos >= LONG.toNanos();
  }

  void end() {
    searching = false;
  }

  /**
   * Renews the verdict at the end of an input.
   *
   * @param peersUp how many peers are alive or suspect
   * @param verifying whether names wait for their first ack. The first peers to respond may be Serf
   *     agents, which would make an empty catalog look complete
   */
  void judge(long nowNanos, int peersUp, boolean verifying) {
    if (!searching) {
      return;
    }
    boolean awaitsSeed = needsSeed && (verifying || !seeds.listOnlyLocal());
    if (awaitsSeed && peersUp == 0 && !isRightlyAlone()) {
      sinceNanos = nowNanos;
    }
    boolean found =
        peersUp > 0
            && (seeds.leadToPeer(nowNanos) || (peersExpected > 0 && 2L * peersUp >= peersExpected));
    boolean awaitsMore = awaitsSeed || !previous.peers().isEmpty() || seeds.isTrying();
    searching = (!found || verifying) && awaitsMore && nowNanos - sinceNanos < PATIENCE.toNanos();
  }

  /**
   * A node that remembers its cluster knows where its members would be. Any other node knows that
   * members would dial it, but only if it is a seed itself.
   */
  private boolean isRightlyAlone() {
    if (!seeds.hasSeeds() || seeds.isAnyRejecting()) {
      return false;
    }
    return previous.hadCluster()
        ? formerPeers.areAllGone()
        : seeds.includeLocal() && seeds.areOthersVacant(previous.kind() == PreviousRun.Kind.NONE);
  }
}
