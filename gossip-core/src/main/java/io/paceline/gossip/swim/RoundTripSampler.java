package io.paceline.gossip.swim;

import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.swim.PendingPings.PendingPing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures the median of the {@link RecentRoundTrips} again. This takes one round trip, whereas the
 * regular probes would need nine intervals. Its pings are not probes, so a missing ack has no
 * effect.
 */
final class RoundTripSampler {
  /**
   * The rate limit. One round is not enough, because a new process's first round also measures its
   * class loading.
   */
  private static final int ROUNDS_PER_SECOND = 4;

  private final SwimCore core;
  private final PendingPings pings;
  private final TokenBucket rounds = new TokenBucket(ROUNDS_PER_SECOND);
  private @Nullable Round running;

  RoundTripSampler(SwimCore core, PendingPings pings) {
    this.core = core;
    this.pings = pings;
  }

  /**
   * Pings random peers, in a small cluster several times each. Does nothing while an earlier round
   * has no result, or at the rate limit.
   *
   * @param except a member that is not expected to ack
   */
  void sample(long nowNanos, String except) {
    if (running != null || !rounds.tryTake(nowNanos)) {
      return;
    }
    List<SwimMember> peers =
        core.table.random(
            RecentRoundTrips.SAMPLES,
            MemberTable.othersIn(SwimState.ALIVE, core.localName)
                .and(peer -> !peer.name().equals(except)));
    if (!peers.isEmpty()) {
      Round round = new Round(nowNanos);
      running = round;
      for (int i = 0; i < RecentRoundTrips.SAMPLES; i++) {
        round.ping(peers.get(i % peers.size()));
      }
    }
  }

  /** Pings that are sent together, so their acks arrive in the order of their round trips. */
  private final class Round {
    private final long sentNanos;
    private int acks;

    Round(long sentNanos) {
      this.sentNanos = sentNanos;
    }

    void ping(SwimMember peer) {
      PendingPing ping = pings.addUnguessable(peer.name(), peer.address());
      ping.whenAcked((now, from, ack) -> onAck(now, ping));
      ping.timeoutAt(sentNanos + core.config.probe().timeout().toNanos(), now -> onTimeout(ping));
      ping.sendUdp();
    }

    /**
     * Records an ack. Only the median one counts, because a few near peers would make a slow
     * network look fast.
     */
    private void onAck(long nowNanos, PendingPing ping) {
      ping.end();
      if (++acks == RecentRoundTrips.SAMPLES / 2 + 1) {
        core.roundTrips.replaceAll(nowNanos - sentNanos);
        end();
      }
    }

    private void onTimeout(PendingPing ping) {
      ping.end();
      end();
    }

    private void end() {
      if (running == this) {
        running = null;
      }
    }
  }
}
