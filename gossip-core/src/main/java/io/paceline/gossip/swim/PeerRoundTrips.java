package io.paceline.gossip.swim;

import io.paceline.gossip.swim.PendingPings.PendingPing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The latest round trip to each peer, from a probe or from the handshake of a watch. All timeouts
 * for that peer scale with it (rule S2). Network coordinates are unsuitable, because they take
 * minutes to converge.
 */
final class PeerRoundTrips {
  /** Round trips this short do not extend any timeout. */
  private static final long NEGLIGIBLE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** The round trip that is assumed before the first measurement. */
  private static final long INITIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

  /** The number of peers whose median round trip is used for a peer that has not been measured. */
  private static final int MEDIAN_OF = 9;

  private final SwimCore core;
  private final PendingPings pings;
  private final Map<String, Long> nanosByPeer = new HashMap<>();

  PeerRoundTrips(SwimCore core, PendingPings pings) {
    this.core = core;
    this.pings = pings;
  }

  /**
   * Records a measurement. An unexpectedly long one is repeated once, because it may include a
   * pause of either process: a starting JVM can take 100 ms for its first ack.
   */
  void record(long nowNanos, String peer, long nanos) {
    if (!core.table.isUp(peer)) {
      return;
    }
    Long before = nanosByPeer.put(peer, Math.min(nanos, longestNanos()));
    if (nanos > NEGLIGIBLE_NANOS && (before == null || nanos > 2 * before)) {
      core.timers.at(
          nowNanos + core.config.gossip().interval().toNanos(), now -> measureAgain(now, peer));
    }
  }

  private void measureAgain(long sentNanos, String peer) {
    SwimMember member = core.table.get(peer);
    if (member != null && member.state().isUp()) {
      PendingPing ping = pings.addForAddress(peer, member.address());
      ping.whenAcked(
          (now, from, ack) ->
              nanosByPeer.computeIfPresent(
                  peer, (name, first) -> Math.min(first, now - sentNanos)));
      ping.timeoutAt(sentNanos + longestNanos(), now -> ping.end());
      ping.sendUdp();
    }
  }

  /**
   * Returns the cap on round-trip estimates, which ensures that a peer cannot stall the probes by
   * acking later and later.
   */
  private long longestNanos() {
    return core.config.probe().interval().toNanos();
  }

  void onMember(SwimMember member) {
    if (member.state().isDown()) {
      nanosByPeer.remove(member.name());
    }
  }

  long nanos(String peer) {
    Long measured = nanosByPeer.get(peer);
    if (measured != null) {
      return measured;
    }
    List<Long> others = nanosByPeer.values().stream().limit(MEDIAN_OF).sorted().toList();
    return others.isEmpty() ? INITIAL_NANOS : others.get((others.size() - 1) / 2);
  }

  /** Returns how long to wait for one round trip, with a margin for jitter. */
  long timeoutNanos(String peer) {
    return nanos(peer) * 3 / 2;
  }

  /** Returns how long to wait for the ack of a direct ping. */
  long probeTimeoutNanos(String peer) {
    return Math.max(core.config.probe().timeout().toNanos(), timeoutNanos(peer));
  }
}
