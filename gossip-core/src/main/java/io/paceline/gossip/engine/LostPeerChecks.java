package io.paceline.gossip.engine;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.serf.Members;
import io.paceline.gossip.serf.SerfProtocol;
import io.paceline.gossip.swim.CloseReason;
import io.paceline.gossip.swim.SwimProtocol;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Gathers the evidence that ends an isolation (rule F6). While the member seems to be cut off, it
 * pings its lost peers in turn, over UDP and TCP. An ack shows that the partition has healed, so
 * the member reconnects. A refused connection without an ack shows that the network reaches the
 * peer's host, and that the peer has crashed.
 */
final class LostPeerChecks {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /**
   * The pings in one round. Each refused connection adds a ping, so a mass failure is confirmed at
   * this many peers per second.
   */
  private static final int PINGS_PER_ROUND = 16;

  private final SerfProtocol serf;
  private final SwimProtocol swim;
  private final IsolationDetector isolation;
  private final Deque<String> due = new ArrayDeque<>();

  private boolean roundScheduled;

  /**
   * Whether this round has started a push/pull. One is enough to learn all members of the other
   * side.
   */
  private boolean reconnected;

  LostPeerChecks(SerfProtocol serf, SwimProtocol swim, IsolationDetector isolation) {
    this.serf = serf;
    this.swim = swim;
    this.isolation = isolation;
  }

  /** Starts the rounds if the member is isolated and they are not running yet. */
  void afterInput(long nowNanos) {
    if (!roundScheduled) {
      onRound(nowNanos);
    }
  }

  private void onRound(long nowNanos) {
    roundScheduled = isolation.isolatedSinceNanos() != null && !swim.isLeaving();
    if (!roundScheduled) {
      due.clear();
      return;
    }
    swim.timers().at(nowNanos + INTERVAL.toNanos(), this::onRound);
    reconnected = false;
    due.removeIf(peer -> !isolation.isLost(peer));
    if (due.isEmpty()) {
      due.addAll(isolation.lostPeers());
    }
    for (int i = 0; i < PINGS_PER_ROUND; i++) {
      pingNext(nowNanos);
    }
  }

  private void pingNext(long nowNanos) {
    if (!due.isEmpty()) {
      Members.find(serf.members(), due.remove()).ifPresent(peer -> ping(nowNanos, peer));
    }
  }

  private void ping(long nowNanos, Member peer) {
    PeerAddress address = PeerAddress.of(peer.address());
    swim.pingFormer(
        nowNanos,
        peer.name(),
        address,
        (now, acked) -> {
          if (acked && peer.status() == MemberStatus.FAILED && !reconnected) {
            reconnected = true;
            serf.reconnect(now, address);
          } else if (!acked && swim.streamFailure(address, nowNanos) == CloseReason.REFUSED) {
            isolation.onGone(peer.name());
            pingNext(now);
          }
        });
  }
}
