package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Estimates the round-trip time to each peer as the minimum of its recent samples, like NTP's clock
 * filter (RFC 5905, section 10). Taking the minimum filters out process pauses, which can only
 * inflate a sample; a JVM that is starting up can take 100 ms to send its first ack. All per-peer
 * timeouts scale with the estimate (rule S2). Network coordinates are not used because they take
 * minutes to converge.
 */
final class PeerRoundTrips {
  private static final int WINDOW = 3;

  /**
   * The threshold below which an estimate is too small to affect any timeout and needs no extra
   * samples.
   */
  private static final long NEGLIGIBLE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** The round-trip time to assume before the first measurement. */
  private static final long INITIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

  /**
   * The number of peers to sample when estimating the round-trip time to an unmeasured peer. Their
   * median is used.
   */
  private static final int MEDIAN_OF = 9;

  private final SwimContext context;
  private final PendingPings pings;
  private final Map<String, Queue<Long>> samplesByPeer = new HashMap<>();

  PeerRoundTrips(SwimContext context, PendingPings pings) {
    this.context = context;
    this.pings = pings;
  }

  /**
   * Records a sample from a probe or a watch handshake. These samples can be minutes apart, so
   * extra pings are sent to fill a new peer's sample window quickly (NTP: iburst).
   */
  void record(long nowNanos, String peer, long nanos) {
    if (!context.table.isUp(peer)) {
      return;
    }
    Queue<Long> samples = samplesByPeer.computeIfAbsent(peer, _ -> new ArrayDeque<>(WINDOW));
    if (samples.size() == WINDOW) {
      samples.remove();
    }
    samples.add(Math.min(nanos, maxNanos()));
    if (samples.size() < WINDOW && nanos(peer) > NEGLIGIBLE_NANOS) {
      context.timers.at(
          nowNanos + context.config.gossip().interval().toNanos(), now -> measure(now, peer));
    }
  }

  /** Sends an extra ping to measure the round trip. A missing ack has no consequences. */
  void measure(long sentNanos, String peer) {
    SwimMember member = context.table.get(peer);
    if (member != null && member.state().isUp()) {
      PendingPing ping = pings.addForAddress(peer, member.address());
      ping.whenAcked(
          (now, _, _) -> {
            ping.end();
            record(now, peer, now - sentNanos);
          });
      ping.timeoutAt(sentNanos + maxNanos(), _ -> ping.end());
      ping.sendUdp();
    }
  }

  /**
   * Returns the maximum round-trip time estimate. The cap prevents a peer from stalling probes by
   * acking more and more slowly.
   */
  long maxNanos() {
    return context.config.probe().interval().toNanos();
  }

  void onMember(SwimMember member) {
    if (member.state().isDown()) {
      samplesByPeer.remove(member.name());
    }
  }

  boolean isMeasured(String peer) {
    return samplesByPeer.containsKey(peer);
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

  /** Returns the estimates for the peers that have been measured, keyed by name. */
  Map<String, Long> measuredNanos() {
    Map<String, Long> measured = new HashMap<>(); // iteration order is irrelevant
    samplesByPeer.forEach((peer, samples) -> measured.put(peer, Collections.min(samples)));
    return measured;
  }

  /** Returns how long to wait for one round trip, with a margin for jitter. */
  long timeoutNanos(String peer) {
    return nanos(peer) * 3 / 2;
  }

  /** Returns the profile's ack timeout for a direct ping. */
  long probeTimeoutNanos(String peer) {
    return probeTimeoutNanos(peer, Tuning.NONE);
  }

  /** Returns the ack timeout for the direct ping of a member with the given tuning. */
  long probeTimeoutNanos(String peer, Tuning tuning) {
    return Math.max(tuning.probeTimeoutNanos(context.config), timeoutNanos(peer));
  }

  /**
   * Returns the least time that a member with the given tuning waits for its indirect pings, which
   * is the rest of its probe interval. Indirect pings and TCP pings each need two round trips.
   */
  long indirectTimeoutNanos(String peer, Tuning tuning) {
    long restNanos = tuning.probeIntervalNanos(context.config) - probeTimeoutNanos(peer, tuning);
    return Math.max(restNanos, 2 * timeoutNanos(peer));
  }
}
