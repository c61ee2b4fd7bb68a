package io.paceline.gossip.internal.engine;

import java.time.Duration;

/**
 * Tracks whether a starting node is still looking for its cluster (rule F3). The first peer ends
 * the search, no matter who dialed whom. Without a peer, the search ends after {@link #TIMEOUT}.
 */
final class ClusterSearch {
  /**
   * Long enough for several join attempts by a peer that uses this node as its seed. It is just
   * below the 30 s after its start by which a member promises current answers (guarantee 6).
   */
  static final Duration TIMEOUT = Duration.ofSeconds(28);

  enum State {
    /** The node has not begun to gossip, so the timeout is not running yet. */
    NOT_STARTED,
    SEARCHING,
    /** More members reject the node than accept it. */
    REJECTED,
    /** The known members are treated as the whole cluster. */
    OVER
  }

  private final SeedJoiner seeds;
  private final Rejoiner formerPeers;

  private State state = State.OVER;
  private boolean needsSeed;
  private long startNanos;

  ClusterSearch(SeedJoiner seeds, Rejoiner formerPeers) {
    this.seeds = seeds;
    this.formerPeers = formerPeers;
  }

  /**
   * Starts a search. If no seed is required and there are no former peers, the search ends after
   * each seed has been tried once.
   */
  void begin(boolean needsSeed) {
    this.state = State.NOT_STARTED;
    this.needsSeed = needsSeed;
  }

  State state() {
    return state;
  }

  /** Returns whether the latest search began at least this long ago. */
  boolean isOlderThan(Duration age, long nowNanos) {
    return state != State.NOT_STARTED && nowNanos - startNanos >= age.toNanos();
  }

  /**
   * Advances the search. Called after each engine input until the catalog is loaded, so the search
   * resumes if the node loses its peers before then.
   *
   * @param peersUp how many peers are alive or suspect
   * @param verifying whether any new members have yet to ack a ping. The search waits for them
   *     because the first peers to respond may be plain Serf agents, making an empty catalog look
   *     complete
   */
  void update(long nowNanos, int peersUp, boolean verifying) {
    if (state == State.NOT_STARTED) {
      startNanos = nowNanos;
    }
    state = decide(nowNanos, peersUp, verifying);
  }

  private State decide(long nowNanos, int peersUp, boolean verifying) {
    if (formerPeers.awaitsStart() || (needsSeed && !seeds.hasSeeds())) {
      return State.NOT_STARTED;
    }
    // Having a peer is not enough, because members with the same wrong key accept each other.
    if (seeds.rejections() > peersUp) {
      return State.REJECTED;
    }
    boolean settled = state == State.OVER || !verifying;
    boolean found = settled && (peersUp > 0 || hasNothingToFind());
    return found || isOlderThan(TIMEOUT, nowNanos) ? State.OVER : State.SEARCHING;
  }

  private boolean hasNothingToFind() {
    return !formerPeers.isAnyMissing() && !seeds.isTrying() && (!needsSeed || seeds.ruleOutPeers());
  }
}
