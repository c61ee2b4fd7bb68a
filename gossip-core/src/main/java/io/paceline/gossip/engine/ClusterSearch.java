package io.paceline.gossip.engine;

import java.time.Duration;

/**
 * Decides whether a node that starts is still looking for its cluster. Having a peer does not
 * settle that: the peer may have joined through this node, and be just as cut off (ADR 69).
 */
final class ClusterSearch {
  /** How long a node waits for remembered peers, and for its seeds once it has other peers. */
  static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Duration LONG = Duration.ofSeconds(2);

  private final SeedJoiner seeds;

  private boolean searching;
  private boolean needsSeed;
  private int rememberedPeers;
  private long sinceNanos;

  ClusterSearch(SeedJoiner seeds) {
    this.seeds = seeds;
  }

  /**
   * Starts a search. If there is neither a seed that it needs nor a remembered peer, it ends when
   * the seeds have been tried once.
   */
  void begin(long nowNanos, boolean needsSeed, int rememberedPeers) {
    this.searching = true;
    this.needsSeed = needsSeed;
    this.rememberedPeers = rememberedPeers;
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
    if (awaitsSeed && peersUp == 0) {
      sinceNanos = nowNanos; // alone, it waits for its seeds indefinitely
    }
    boolean found =
        (peersUp > 0 && seeds.leadToPeer(nowNanos))
            || (rememberedPeers > 0 && 2 * peersUp >= rememberedPeers);
    boolean awaitsMore = awaitsSeed || rememberedPeers > 0 || seeds.isTrying();
    searching = (!found || verifying) && awaitsMore && nowNanos - sinceNanos < PATIENCE.toNanos();
  }
}
