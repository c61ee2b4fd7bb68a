package io.paceline.gossip.internal.swim;

import io.paceline.catalog.Transport;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Detects whether a firewall blocks UDP or TCP between the local member and a peer (our addition,
 * rule M13). Probes try both protocols, so the peer would still appear healthy while messages on
 * the blocked protocol were lost. memberlist only logs this condition.
 *
 * <p>We check a peer only when a probe gets no direct ack or a stream fails. An incoming TCP ping
 * starts no check, because two members would then keep triggering each other's checks.
 *
 * <p>A check consists of one TCP ping and up to {@value #PINGS} UDP pings. At 40% packet loss, one
 * check in a hundred is a false positive. TCP is considered blocked only if the peer still acks
 * over UDP after the TCP timeout, since it may simply have stopped in the meantime.
 *
 * <p>A blocked peer is rechecked about once per push/pull interval as long as there is traffic to
 * it. Because a firewall usually affects all peers, finding one blocked peer triggers checks on
 * others.
 */
final class BlockedProtocolDetector {
  static final int PINGS = 5;

  /**
   * The TCP timeout, in probe intervals. It allows for two SYN retransmissions, which TCP sends
   * after 1 and 3 s.
   */
  private static final int TCP_PROBE_INTERVALS = 5;

  private static final int PAUSE_PROBE_INTERVALS = 10;
  private static final int MAX_CONCURRENT_CHECKS = 16;
  private static final int OTHERS_CHECKED = 2;

  private static final class Check {
    private final PeerAddress peer;
    private final PendingPing ping;
    private final long tcpDeadlineNanos;
    private final int moves;
    private int pings;
    private boolean udpAcked;
    private boolean tcpAcked;
    private boolean tcpOverdue;

    Check(PeerAddress peer, PendingPing ping, long tcpDeadlineNanos, int moves) {
      this.peer = peer;
      this.ping = ping;
      this.tcpDeadlineNanos = tcpDeadlineNanos;
      this.moves = moves;
    }

    boolean isDecided() {
      return tcpAcked ? udpAcked || pings > PINGS : tcpOverdue && udpAcked;
    }
  }

  private final SwimContext context;
  private final PendingPings pings;
  private final TcpFallbackOutbox fallback;
  private int running;

  /**
   * The number of times the local address has changed. Used to invalidate checks and timers started
   * before the latest change.
   */
  private int moves;

  /** The alive or suspect peers that are being checked, were checked recently, or are blocked. */
  private final Set<PeerAddress> tracked = new HashSet<>();

  BlockedProtocolDetector(SwimContext context, PendingPings pings, TcpFallbackOutbox fallback) {
    this.context = context;
    this.pings = pings;
    this.fallback = fallback;
  }

  /**
   * Checks whether UDP or TCP traffic to a peer is blocked. Does nothing if the peer was checked
   * recently.
   */
  void check(long nowNanos, PeerAddress peer) {
    if (!tracked.contains(peer) && running < MAX_CONCURRENT_CHECKS) {
      begin(nowNanos, peer);
    }
  }

  /**
   * Discards all checks after the local address changes. Their UDP acks were sent to the old
   * address, so UDP would appear to be blocked.
   */
  void onLocalMoved() {
    moves++;
    tracked.forEach(fallback::unblock);
    tracked.clear();
  }

  private void begin(long nowNanos, PeerAddress peer) {
    SwimMember member = context.table.at(peer);
    if (member == null || !canCheck(member)) {
      forget(peer);
      return;
    }
    tracked.add(peer);
    long waitNanos = TCP_PROBE_INTERVALS * context.config.probe().interval().toNanos();
    Check check =
        new Check(peer, pings.addForAddress(member.name(), peer), nowNanos + waitNanos, moves);
    running++;
    check.ping.whenAcked((now, from, _) -> onAck(now, check, from == null));
    check.ping.whenStreamEnded(now -> onStreamEnded(now, check));
    check.ping.sendTcp();
    pingAgain(nowNanos, check);
  }

  private boolean canCheck(SwimMember member) {
    return member.state().isUp()
        && !context.isLocal(member.name())
        && member.versions().protocolMax() >= Versions.TCP_PING;
  }

  private void pingAgain(long nowNanos, Check check) {
    check.pings++;
    if (check.isDecided()) {
      end(nowNanos, check);
    } else if (check.pings > PINGS) {
      check.ping.timeoutAt(check.tcpDeadlineNanos, now -> onTcpDeadline(now, check));
    } else {
      if (!check.udpAcked) {
        check.ping.sendUdp();
      }
      long waitNanos = pings.roundTrips().probeTimeoutNanos(check.ping.message().node()) / 2;
      check.ping.timeoutAt(nowNanos + waitNanos, now -> pingAgain(now, check));
    }
  }

  private void onTcpDeadline(long nowNanos, Check check) {
    if (check.udpAcked && !check.tcpAcked && !fallback.isBlocked(check.peer, Transport.TCP)) {
      check.tcpOverdue = true;
      // Require a fresh UDP ack, because the previous one is several seconds old.
      check.udpAcked = false;
      check.pings = 0;
      pingAgain(nowNanos, check);
    } else {
      end(nowNanos, check);
    }
  }

  private void onAck(long nowNanos, Check check, boolean overTcp) {
    boolean lateTcp = overTcp && !check.tcpAcked && check.pings > 1;
    check.tcpAcked |= overTcp;
    check.udpAcked |= !overTcp;
    if (lateTcp && !check.udpAcked) {
      // Retry the UDP pings, because the peer may not have been running when they were sent.
      check.pings = 0;
      pingAgain(nowNanos, check);
    } else if (check.isDecided()) {
      end(nowNanos, check);
    }
  }

  /**
   * Retries the TCP ping if its stream ended without an ack, because the peer may still be
   * starting.
   */
  private void onStreamEnded(long nowNanos, Check check) {
    if (!check.tcpAcked) {
      long waitNanos = context.config.probe().interval().toNanos();
      context.timers.at(nowNanos + waitNanos, _ -> check.ping.sendTcp());
    }
  }

  private void end(long nowNanos, Check check) {
    running--;
    check.ping.end();
    if (check.moves != moves) {
      return;
    }
    if (check.udpAcked != check.tcpAcked && (check.tcpAcked || !check.ping.lackedSocket())) {
      onBlocked(nowNanos, check.peer, check.udpAcked ? Transport.TCP : Transport.UDP);
    } else if (!check.udpAcked && fallback.isBlocked(check.peer)) {
      // Neither protocol got through, so the check is inconclusive. Try again later.
      checkAgain(nowNanos, check.peer);
    } else {
      fallback.unblock(check.peer);
      long pauseNanos = PAUSE_PROBE_INTERVALS * context.config.probe().interval().toNanos();
      scheduleUnlessMoved(nowNanos + pauseNanos, _ -> forget(check.peer));
    }
  }

  /**
   * Enables the fallback immediately, but reports a firewall only after a second check confirms it.
   * In a CPU-starved JVM, one protocol can lag by seconds at startup and appear to be blocked.
   */
  private void onBlocked(long nowNanos, PeerAddress peer, Transport transport) {
    boolean isNew = !fallback.isBlocked(peer, transport);
    fallback.block(peer, transport);
    if (isNew) {
      scheduleUnlessMoved(
          nowNanos + context.config.probe().interval().toNanos(), now -> begin(now, peer));
      context
          .table
          .random(OTHERS_CHECKED, other -> canCheck(other) && !tracked.contains(other.address()))
          .forEach(other -> check(nowNanos, other.address()));
      return;
    }
    checkAgain(nowNanos, peer);
    SwimMember member = context.table.at(peer);
    if (member != null) {
      context.delegate.onTransportBlocked(nowNanos, member, transport);
    }
  }

  private void checkAgain(long nowNanos, PeerAddress peer) {
    long interval = context.config.pushPull().interval().toNanos();
    long pause = SwimMath.pushPullIntervalNanos(interval, context.clusterSize());
    long wait = pause / 2 + context.random.nextLong(pause);
    scheduleUnlessMoved(nowNanos + wait, now -> onCheckDue(now, peer));
  }

  /**
   * Rechecks a blocked peer if there has been traffic to it. Idle peers are only sampled at random,
   * because most paths in a large cluster are idle and checking them all would take one connection
   * per member (rule M14).
   */
  private void onCheckDue(long nowNanos, PeerAddress peer) {
    if (fallback.hasDiverted(peer)
        || context.random.nextInt(context.clusterSize()) < SwimLimits.MAX_SMALL_CLUSTER_SIZE) {
      begin(nowNanos, peer);
    } else if (context.table.at(peer) == null) {
      forget(peer);
    } else {
      checkAgain(nowNanos, peer);
    }
  }

  private void scheduleUnlessMoved(long dueNanos, LongConsumer action) {
    int movesBefore = moves;
    context.timers.at(
        dueNanos,
        now -> {
          if (moves == movesBefore) {
            action.accept(now);
          }
        });
  }

  private void forget(PeerAddress peer) {
    tracked.remove(peer);
    fallback.unblock(peer);
  }
}
