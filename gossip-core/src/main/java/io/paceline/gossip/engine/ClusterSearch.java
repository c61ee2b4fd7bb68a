package io.paceline.gossip.engine;

import java.time.Duration;
import java.util.stream.Collectors;

/**
 * Decides whether a node that starts is still looking for its cluster (rule F3).
 *
 * <p>The search ends at once when a seed leads to a peer, or half of the former peers are back.
 * Having just any peer is not enough: that peer may have joined through this node, and be just as
 * cut off. So in any other case the node waits for {@link #TIMEOUT}, during which members that
 * start together find each other. While a node is alone although its seeds name other hosts, that
 * time runs only if it has evidence that its cluster has no other member. Silence is not evidence,
 * because a network partition looks the same. An operator ends that wait with {@link
 * Command.Bootstrap}.
 */
final class ClusterSearch {
  /** The search timeout. It covers four attempts by a peer that has this node as its seed. */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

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
   * Starts a search. If the node needs no seed and has no former peer, the search ends when the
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

  /** Returns whether the first attempts are about to begin, or still under way. */
  boolean isInFirstAttempts() {
    return (needsSeed && !seeds.hasSeeds()) || seeds.isTrying() || formerPeers.isTrying();
  }

  /**
   * Returns whether the search has gone on for so long that peers may have joined through this
   * node.
   */
  boolean isLong(long nowNanos) {
    return nowNanos - sinceNanos >= LONG.toNanos();
  }

  /**
   * Returns the errors of the seeds, as clauses to append to a message. It suggests a bootstrap
   * only if no process runs at a seed, because that would otherwise start a second cluster.
   */
  String diagnosis() {
    return seeds.failures().stream().map(failure -> "; " + failure).collect(Collectors.joining())
        + (seeds.isAnyRejecting()
            ? ""
            : "; if no other member runs, use `paceline bootstrap` or GossipNode.bootstrap()");
  }

  void end() {
    searching = false;
  }

  /**
   * Updates the verdict at the end of an input.
   *
   * @param peersUp how many peers are alive or suspect
   * @param verifying whether new members are waiting for their first ack. The first peers to
   *     respond may be Serf agents, which would make an empty catalog look complete
   */
  void judge(long nowNanos, int peersUp, boolean verifying) {
    if (!searching) {
      return;
    }
    boolean awaitsSeed = needsSeed && (verifying || !seeds.listOnlyLocal());
    if (formerPeers.awaitsStart() || (awaitsSeed && peersUp == 0 && !isOnlyMember())) {
      sinceNanos = nowNanos;
    }
    boolean found =
        peersUp > 0
            && (seeds.leadToPeer(nowNanos) || (peersExpected > 0 && 2L * peersUp >= peersExpected));
    boolean awaitsMore = awaitsSeed || !previous.peers().isEmpty() || seeds.isTrying();
    searching = (!found || verifying) && awaitsMore && nowNanos - sinceNanos < TIMEOUT.toNanos();
  }

  /**
   * Returns whether there is evidence that the cluster has no other member. A node that remembers
   * its cluster can check the former members' addresses. Any other node can rely on members dialing
   * it, but only if it is a seed itself.
   */
  private boolean isOnlyMember() {
    if (!seeds.hasSeeds() || seeds.isAnyRejecting()) {
      return false;
    }
    return previous.hadCluster()
        ? formerPeers.areAllGone()
        : seeds.includeLocal() && seeds.areOthersVacant(previous.kind() == PreviousRun.Kind.NONE);
  }
}
