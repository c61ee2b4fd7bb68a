package io.paceline.gossip.swim;

import io.paceline.catalog.Transport;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.Versions;
import io.paceline.gossip.swim.PendingPings.PendingPing;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Detects whether UDP or TCP is blocked between the local member and a peer. A firewall that drops
 * one of them does not make the peer count as failed, since a probe tries both, but messages over
 * the blocked protocol would be lost. memberlist only logs that case.
 *
 * <p>No checks are sent while everything works. A peer is checked after a probe without a direct
 * ack, after a stream that failed, and when it pings over TCP, which shows that it got no ack over
 * UDP. A check is a TCP ping and up to {@value #PINGS} pings over UDP. With 40 % loss, one check in
 * a hundred mistakes the loss for a firewall. TCP counts as blocked only if UDP is acked again
 * after the wait for TCP, because the peer may have stopped meanwhile. A blocked peer is checked
 * again about once per push/pull interval while messages are sent to it. A firewall usually affects
 * all peers, so each blocked peer triggers checks of other peers.
 */
final class PeerPaths {
  static final int PINGS = 5;

  /**
   * The TCP timeout, in probe intervals. It allows for two SYN retransmissions, which TCP sends
   * after 1 and 3 s.
   */
  private static final int TCP_PROBE_INTERVALS = 5;

  private static final int PAUSE_PROBE_INTERVALS = 10;
  private static final int CHECKS_AT_ONCE_MAX = 16;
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

  private final SwimCore core;
  private final PendingPings pings;
  private final TcpFallbackOutbox fallback;
  private int running;

  /**
   * How many times the local address has changed. Checks and timers from before the latest change
   * have no effect.
   */
  private int moves;

  /**
   * The alive or suspect peers that are being checked, were checked a moment ago, or are blocked.
   */
  private final Set<PeerAddress> known = new HashSet<>();

  PeerPaths(SwimCore core, PendingPings pings, TcpFallbackOutbox fallback) {
    this.core = core;
    this.pings = pings;
    this.fallback = fallback;
  }

  /** Checks whether UDP or TCP is blocked. Does nothing if the peer was checked a moment ago. */
  void check(long nowNanos, PeerAddress peer) {
    if (!known.contains(peer) && running < CHECKS_AT_ONCE_MAX) {
      begin(nowNanos, peer);
    }
  }

  /**
   * Discards all checks after the local address has changed. Their acks over UDP went to the lost
   * address, which would look like a firewall.
   */
  void onLocalMoved() {
    moves++;
    known.forEach(fallback::unblock);
    known.clear();
  }

  private void begin(long nowNanos, PeerAddress peer) {
    SwimMember member = core.table.at(peer);
    if (member == null || !isChecked(member)) {
      forget(peer);
      return;
    }
    known.add(peer);
    long waitNanos = TCP_PROBE_INTERVALS * core.config.probe().interval().toNanos();
    Check check =
        new Check(peer, pings.addForAddress(member.name(), peer), nowNanos + waitNanos, moves);
    running++;
    check.ping.whenAcked((now, from, ack) -> onAck(now, check, from == null));
    check.ping.whenStreamEnded(now -> onStreamEnded(now, check));
    check.ping.sendTcp();
    pingAgain(nowNanos, check);
  }

  private boolean isChecked(SwimMember member) {
    return member.state().isUp()
        && !core.isLocal(member.name())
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
      check.udpAcked = false; // that ack is seconds old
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
      check.pings = 0; // the peer may have started after the datagrams were sent
      pingAgain(nowNanos, check);
    } else if (check.isDecided()) {
      end(nowNanos, check);
    }
  }

  /** Opens another stream after one has ended, because the peer may just be starting. */
  private void onStreamEnded(long nowNanos, Check check) {
    if (!check.tcpAcked) {
      long waitNanos = core.config.probe().interval().toNanos();
      core.timers.at(nowNanos + waitNanos, now -> check.ping.sendTcp());
    }
  }

  private void end(long nowNanos, Check check) {
    running--;
    check.ping.end();
    if (check.moves != moves) {
      return;
    }
    if (check.udpAcked != check.tcpAcked) {
      onBlocked(nowNanos, check.peer, check.udpAcked ? Transport.TCP : Transport.UDP);
    } else if (!check.udpAcked
        && fallback.isBlocked(check.peer)) { // the peer is unreachable: inconclusive
      checkAgain(nowNanos, check.peer);
    } else {
      fallback.unblock(check.peer);
      long pauseNanos = PAUSE_PROBE_INTERVALS * core.config.probe().interval().toNanos();
      unlessMovedAt(nowNanos + pauseNanos, now -> forget(check.peer));
    }
  }

  /**
   * Starts the fallback at once, but reports a firewall only if a second check finds it too. One
   * protocol can also lag for seconds in a JVM that starts with little CPU time.
   */
  private void onBlocked(long nowNanos, PeerAddress peer, Transport transport) {
    boolean isNew = !fallback.isBlocked(peer, transport);
    fallback.block(peer, transport);
    if (isNew) {
      unlessMovedAt(nowNanos + core.config.probe().interval().toNanos(), now -> begin(now, peer));
      core.table
          .random(OTHERS_CHECKED, other -> isChecked(other) && !known.contains(other.address()))
          .forEach(other -> check(nowNanos, other.address()));
      return;
    }
    checkAgain(nowNanos, peer);
    SwimMember member = core.table.at(peer);
    if (member != null) {
      core.delegate.onTransportBlocked(nowNanos, member, transport);
    }
  }

  private void checkAgain(long nowNanos, PeerAddress peer) {
    long interval = core.config.pushPull().interval().toNanos();
    long pause = SwimMath.pushPullIntervalNanos(interval, core.clusterSize());
    long wait = pause / 2 + core.random.nextLong(pause);
    unlessMovedAt(nowNanos + wait, now -> onCheckDue(now, peer));
  }

  /**
   * Checks a blocked peer again if it has had traffic, or if it is selected at random. Most paths
   * of a large cluster are idle, and checking them all would cost n connections (rule M14).
   */
  private void onCheckDue(long nowNanos, PeerAddress peer) {
    if (fallback.hasDiverted(peer) || core.drawsContact()) {
      begin(nowNanos, peer);
    } else if (core.table.at(peer) == null) {
      forget(peer);
    } else {
      checkAgain(nowNanos, peer);
    }
  }

  private void unlessMovedAt(long dueNanos, LongConsumer action) {
    int movesBefore = moves;
    core.timers.at(
        dueNanos,
        now -> {
          if (moves == movesBefore) {
            action.accept(now);
          }
        });
  }

  private void forget(PeerAddress peer) {
    known.remove(peer);
    fallback.unblock(peer);
  }
}
