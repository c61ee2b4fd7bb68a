package io.paceline.gossip.engine;

import io.paceline.gossip.engine.PreviousRun.Peer;
import io.paceline.gossip.serf.SerfProtocol;
import io.paceline.gossip.swim.SwimProtocol;
import io.paceline.gossip.swim.SwimView.PushPullOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Rejoins the cluster of the previous run without a seed (Serf: rejoin from the snapshot). It pings
 * each remembered peer until a member with that name is known; then the Serf layer takes over. Only
 * a peer that acks is joined, because its address may now belong to another cluster.
 *
 * <p>While no peer is alive, it pings a few former peers every {@link #INTERVAL_ALONE}. After a
 * total outage the first node to return reaches no peer, but later ones ping it. Once a peer is
 * alive, this node pings one former peer every {@link #INTERVAL_WITH_PEERS}, because two halves of
 * a cluster may have restarted separately. All delays are jittered between 50 and 100 %.
 *
 * <p>A node that has left may have been moved to another cluster, and must not merge the two
 * clusters. It pings its former peers only while its seeds have led to no peer.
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
   * The former peers that may still be running, because their hosts did not refuse the last ping.
   * They are ordered by the time of their last ping, oldest first.
   */
  private final Set<Peer> unaccounted = new LinkedHashSet<>();

  /** The peers whose ping in the first round has not failed. The next round clears this set. */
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

  /** Returns how many former peers may be running, including those that have been found. */
  int mayBeRunning() {
    return unaccounted.size();
  }

  /** Returns whether there are former peers, but the node has not begun to gossip yet. */
  boolean awaitsStart() {
    return !started && !missing.isEmpty();
  }

  /** Returns whether the first pings are about to be sent, or may still lead to a join. */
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

  /** Sends one round of pings, and returns their targets. */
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
   * Records a refused connection and pings one more peer, so that the shutdown of a large cluster
   * is confirmed within seconds.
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
