package io.paceline.gossip.swim;

import io.paceline.gossip.swim.PendingPings.PendingPing;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Estimates the round trip to each peer as the minimum of its latest samples, like NTP's clock
 * filter (RFC 5905, section 10). A pause of either process can only lengthen a sample: a starting
 * JVM can take 100 ms for its first ack. All timeouts for a peer scale with the estimate (rule S2).
 * Network coordinates are unsuitable, because they take minutes to converge.
 */
final class PeerRoundTrips {
  private static final int WINDOW = 3;

  /** An estimate this short is not worth refining, because it extends no timeout. */
  private static final long NEGLIGIBLE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** The round trip that is assumed before the first measurement. */
  private static final long INITIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

  /** The number of peers whose median round trip is used for a peer that has not been measured. */
  private static final int MEDIAN_OF = 9;

  private final SwimCore core;
  private final PendingPings pings;
  private final Map<String, Queue<Long>> samplesByPeer = new HashMap<>();

  PeerRoundTrips(SwimCore core, PendingPings pings) {
    this.core = core;
    this.pings = pings;
  }

  /**
   * Records a sample from a probe or a watch handshake. Such samples can be minutes apart, so extra
   * pings fill a new peer's window (NTP: iburst).
   */
  void record(long nowNanos, String peer, long nanos) {
    if (!core.table.isUp(peer)) {
      return;
    }
    Queue<Long> samples = samplesByPeer.computeIfAbsent(peer, name -> new ArrayDeque<>(WINDOW));
    if (samples.size() == WINDOW) {
      samples.remove();
    }
    samples.add(Math.min(nanos, longestNanos()));
    if (samples.size() < WINDOW && nanos(peer) > NEGLIGIBLE_NANOS) {
      core.timers.at(
          nowNanos + core.config.gossip().interval().toNanos(), now -> measure(now, peer));
    }
  }

  private void measure(long sentNanos, String peer) {
    SwimMember member = core.table.get(peer);
    if (member != null && member.state().isUp()) {
      PendingPing ping = pings.addForAddress(peer, member.address());
      ping.whenAcked(
          (now, from, ack) -> {
            ping.end();
            record(now, peer, now - sentNanos);
          });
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
      samplesByPeer.remove(member.name());
    }
  }

  long nanos(String peer) {
    Queue<Long> samples = samplesByPeer.get(peer);
    if (samples != null) {
      return Collections.min(samples);
    }
    List<Long> others =
        samplesByPeer.keySet().stream().limit(MEDIAN_OF).map(this::nanos).sorted().toList();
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
