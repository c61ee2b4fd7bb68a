package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.swim.MajorityCheck;
import java.time.Duration;
import java.util.stream.Collectors;

/**
 * Tracks whether a newly started node is still looking for its cluster (rule F3). Until the search
 * is over, the node never reports that a service doesn't exist. All of the decision logic is in
 * {@link #decide}.
 */
final class ClusterSearch {
  /**
   * The search timeout. Long enough for four join attempts by a peer that uses this node as its
   * seed.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  enum State {
    /** The node has not begun to gossip, so the timeout is not running yet. */
    NOT_STARTED,
    /** The first attempts to reach the seeds and the former peers are in progress. */
    JOINING,
    /** The first attempts have failed. */
    RETRYING,
    /** More members reject the node than accept it. */
    REJECTED,
    /** The search has finished, and the known members are treated as the whole cluster. */
    OVER
  }

  private final SeedJoiner seeds;
  private final Rejoiner formerPeers;

  private State state = State.OVER;
  private boolean needsSeed;
  private PreviousRun previous = PreviousRun.UNKNOWN;
  private long startNanos;

  ClusterSearch(SeedJoiner seeds, Rejoiner formerPeers) {
    this.seeds = seeds;
    this.formerPeers = formerPeers;
  }

  /**
   * Starts a search. If no seed is required and there are no former peers, the search ends after
   * each seed has been tried once.
   */
  void begin(boolean needsSeed, PreviousRun previous) {
    this.state = State.NOT_STARTED;
    this.needsSeed = needsSeed;
    this.previous = previous;
  }

  void end() {
    state = State.OVER;
  }

  State state() {
    return state;
  }

  /** Returns whether the latest search began at least this long ago. */
  boolean isOlderThan(Duration age, long nowNanos) {
    return state != State.NOT_STARTED && nowNanos - startNanos >= age.toNanos();
  }

  /**
   * Advances the search. Called after each engine input.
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
    if (isRejected(peersUp)) {
      return State.REJECTED;
    }
    boolean timedOut = isOlderThan(TIMEOUT, nowNanos);
    if (hasFoundCluster(nowNanos, peersUp) || hasNothingToFind()) {
      return verifying && !timedOut ? State.JOINING : State.OVER;
    }

    if (timedOut && noOtherMemberRuns(peersUp)) {
      return State.OVER;
    }
    if (peersUp > 0 && isOlderThan(MajorityCheck.HOLD, nowNanos)) {
      return State.OVER;
    }
    boolean trying = seeds.isTrying() || formerPeers.isTrying();
    return trying && !timedOut ? State.JOINING : State.RETRYING;
  }

  /**
   * Returns whether rejections outnumber live peers. Having a peer is not enough, because members
   * rolled out with the same wrong key accept each other.
   */
  boolean isRejected(int peersUp) {
    return seeds.rejections() > peersUp;
  }

  /**
   * Returns whether the node has found its cluster. Having a peer is not enough, because that peer
   * may have joined through this node and be just as isolated.
   */
  private boolean hasFoundCluster(long nowNanos, int peersUp) {
    int expected = formerPeers.mayBeRunning();
    return peersUp > 0 && (seeds.leadToPeer(nowNanos) || (expected > 0 && 2 * peersUp >= expected));
  }

  private boolean hasNothingToFind() {
    return previous.peers().isEmpty() && !seeds.isTrying() && (!needsSeed || seeds.listOnlyLocal());
  }

  /**
   * Returns whether the missing members are known to be down because their ports are closed.
   * Timeouts don't count, since a partition would cause them too. A cluster can also outlive its
   * seeds, so closed seed ports count only if any running members would have contacted this node.
   */
  private boolean noOtherMemberRuns(int peersUp) {
    if (previous.hadCluster()) {
      return formerPeers.mayBeRunning() == 0;
    }
    boolean isDialed = !needsSeed || seeds.includeLocal() || peersUp > 0;
    return isDialed && seeds.areOthersVacant();
  }

  /**
   * Returns the seed errors, formatted for appending to a message. Suggests bootstrapping only if
   * no seed rejected this node. A rejection means that a member is running, so bootstrapping would
   * create a second cluster.
   */
  String diagnosis() {
    return seeds.failures().stream().map(failure -> "; " + failure).collect(Collectors.joining())
        + (seeds.rejections() > 0
            ? ""
            : "; if no other member runs, use `paceline bootstrap` or GossipNode.bootstrap()");
  }
}
