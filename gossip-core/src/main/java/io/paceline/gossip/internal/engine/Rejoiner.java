package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.engine.PreviousRun.Peer;
import io.paceline.gossip.internal.serf.SerfProtocol;
import io.paceline.gossip.internal.swim.SwimProtocol;
import io.paceline.gossip.internal.swim.SwimView.PushPullOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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

  /**
   * Former peers that may still be running because their last ping was not refused. The least
   * recently pinged peer comes first.
   */
  private final Set<Peer> unaccounted = new LinkedHashSet<>();

  /**
   * Peers pinged in the first round, minus any whose ping has failed. Cleared when the next round
   * starts.
   */
  private final Set<Peer> firstTargets = new HashSet<>();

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
    hasLeft = previous.kind() == PreviousRun.Kind.LEFT;
    missing.addAll(previous.peers());
    missing.stream().filter(this::mayRun).forEach(unaccounted::add);
  }

  private boolean mayRun(Peer peer) {
    return peer.mayRun() && !peer.address().equals(swim.local().address());
  }

  /** Returns how many former peers may be running, including ones already found. */
  int mayBeRunning() {
    return unaccounted.size();
  }

  /** Returns true if there are former peers to ping but gossip has not started yet. */
  boolean awaitsStart() {
    return !started && !missing.isEmpty();
  }

  /** Returns whether the first round of pings is still pending or could still result in a join. */
  boolean isTrying() {
    return awaitsStart() || !firstTargets.isEmpty();
  }

  /** Starts rejoining. The first pings go to the peers that are most likely to be running. */
  void rejoin(long nowNanos) {
    started = true;
    if (hasLeft && seeds.isTrying()) {
      swim.timers().at(nowNanos + SEEDS_POLL.toNanos(), this::rejoin);
    } else {
      sinceNanos = nowNanos;
      firstTargets.addAll(ping(nowNanos, FIRST_PINGS));
    }
  }

  private void onTick(long nowNanos) {
    firstTargets.clear();
    int count = Math.min(isAlone() ? LATER_PINGS : 1, missing.size());
    for (int i = 0; i < count; i++) { // move this round's targets to the front
      Collections.swap(missing, i, i + random.nextInt(missing.size() - i));
    }
    ping(nowNanos, count);
  }

  /** Sends a round of pings and returns the peers that were pinged. */
  private List<Peer> ping(long nowNanos, int count) {
    missing.removeIf(peer -> swim.member(peer.name()) != null);
    boolean tooOld = nowNanos - sinceNanos >= GIVE_UP_AFTER.toNanos();
    boolean hasMoved = hasLeft && seeds.leadToPeer(nowNanos);
    if (missing.isEmpty() || swim.isLeaving() || tooOld || hasMoved) {
      return List.of();
    }
    List<Peer> targets = missing.stream().limit(count).toList();
    targets.forEach(peer -> ping(nowNanos, peer));
    long half = (isAlone() ? INTERVAL_ALONE : INTERVAL_WITH_PEERS).toNanos() / 2;
    swim.timers().at(nowNanos + half + random.nextLong(half), this::onTick);
    return targets;
  }

  private void ping(long nowNanos, Peer peer) {
    if (unaccounted.remove(peer)) {
      unaccounted.add(peer);
    }
    swim.pingFormer(
        nowNanos,
        peer.name(),
        peer.address(),
        (result, now) -> {
          if (result.acked()) {
            serf.join(now, peer.address(), PushPullOutcome.IGNORED);
            return;
          }
          firstTargets.remove(peer);
          if (result.refused()) {
            onRefused(now, peer);
          } else if (mayRun(peer)) {
            unaccounted.add(peer);
          }
        });
  }

  /**
   * Records a refused connection and immediately pings the next peer, so that even a large cluster
   * can be confirmed down within seconds.
   */
  private void onRefused(long nowNanos, Peer peer) {
    unaccounted.remove(peer);
    if (isAlone() && !unaccounted.isEmpty()) {
      ping(nowNanos, unaccounted.iterator().next());
    }
  }

  private boolean isAlone() {
    return serf.membersUp() <= 1;
  }
}
