package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.engine.PreviousRun.Peer;
import io.paceline.gossip.internal.serf.SerfProtocol;
import io.paceline.gossip.internal.swim.SwimProtocol;
import io.paceline.gossip.internal.swim.SwimView.PushPullOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Rejoins the previous run's cluster without using a seed (Serf: rejoin from the snapshot). Pings
 * each former peer until it appears in the member list, at which point the Serf layer takes over. A
 * peer must ack before it is joined, because its address may now belong to another cluster.
 *
 * <p>While no peer is alive, a few former peers are pinged every {@link #INTERVAL_ALONE}. After a
 * total outage, the first node to return finds no peers, but later nodes find it. Once a peer is
 * alive, one former peer is still pinged every {@link #INTERVAL_WITH_PEERS}, in case two halves of
 * the cluster restarted separately. Each delay is jittered to between 50% and 100% of its nominal
 * value.
 *
 * <p>A node that left its cluster may since have been moved to another. To avoid merging the two,
 * it pings former peers only until it finds a peer through its seeds.
 */
final class Rejoiner {
  static final Duration INTERVAL_ALONE = Duration.ofSeconds(8);
  static final Duration INTERVAL_WITH_PEERS = Duration.ofSeconds(60);
  static final Duration GIVE_UP_AFTER = Duration.ofHours(24);

  static final int FIRST_PINGS = 16;
  static final int LATER_PINGS = 4;

  private static final Duration SEEDS_POLL = Duration.ofMillis(500);

  private final SerfProtocol serf;
  private final SwimProtocol swim;
  private final SeedJoiner seeds;
  private final RandomGenerator random;
  private final List<Peer> missing = new ArrayList<>();

  private boolean hasLeft;
  private boolean started;
  private long sinceNanos;

  Rejoiner(SerfProtocol serf, SwimProtocol swim, SeedJoiner seeds, RandomGenerator random) {
    this.serf = serf;
    this.swim = swim;
    this.seeds = seeds;
    this.random = random;
  }

  void remember(PreviousRun previous) {
    hasLeft = previous.left();
    missing.addAll(previous.peers());
  }

  /** Returns whether there are former peers left to look for. */
  boolean isAnyMissing() {
    return !missing.isEmpty();
  }

  /** Returns true if there are former peers to ping but gossip has not started yet. */
  boolean awaitsStart() {
    return !started && isAnyMissing();
  }

  /** Starts rejoining. The first pings go to the peers that are most likely to be running. */
  void rejoin(long nowNanos) {
    started = true;
    if (hasLeft && seeds.isTrying()) {
      swim.timers().at(nowNanos + SEEDS_POLL.toNanos(), this::rejoin);
    } else {
      sinceNanos = nowNanos;
      ping(nowNanos, FIRST_PINGS);
    }
  }

  private void onTick(long nowNanos) {
    int count = Math.min(isAlone() ? LATER_PINGS : 1, missing.size());
    for (int i = 0; i < count; i++) { // move this round's targets to the front
      Collections.swap(missing, i, i + random.nextInt(missing.size() - i));
    }
    ping(nowNanos, count);
  }

  /** Sends a round of pings. */
  private void ping(long nowNanos, int count) {
    missing.removeIf(peer -> swim.member(peer.name()) != null);
    boolean tooOld = nowNanos - sinceNanos >= GIVE_UP_AFTER.toNanos();
    boolean hasMoved = hasLeft && seeds.leadToPeer(nowNanos);
    if (missing.isEmpty() || swim.isLeaving() || tooOld || hasMoved) {
      return;
    }
    missing.stream().limit(count).forEach(peer -> ping(nowNanos, peer));
    long half = (isAlone() ? INTERVAL_ALONE : INTERVAL_WITH_PEERS).toNanos() / 2;
    swim.timers().at(nowNanos + half + random.nextLong(half), this::onTick);
  }

  private void ping(long nowNanos, Peer peer) {
    swim.pingFormer(
        nowNanos,
        peer.name(),
        peer.address(),
        now -> serf.join(now, peer.address(), PushPullOutcome.IGNORED));
  }

  private boolean isAlone() {
    return serf.membersUp() <= 1;
  }
}
