package io.paceline.gossip.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.Ack;
import io.paceline.gossip.message.IndirectPing;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.Nack;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.swim.PendingPings.PendingPing;
import io.paceline.ratelimit.TokenBucket;
import java.util.List;

/**
 * Sends pings on behalf of peers (SWIM's ping-req). A timely ack is forwarded. Otherwise a nack is
 * sent, so that the requester can distinguish a dead target from a fault in its own network.
 *
 * <p>Requests between members are bounded by the number of concurrent pings. If the requester or
 * the target is unknown, the request may be a reflection attack, or a join broadcast may be in
 * transit. Such requests are rate-limited, and their acks carry no broadcasts.
 *
 * <p>The nack is sent at {@value #NACK_PERCENT} % of the probe timeout, as in Lifeguard. The
 * requester's round ends one timeout after its request. memberlist waits the full timeout, so its
 * nacks arrive too late and every failed probe degrades the requester's local health. An ack that
 * arrives after the nack is still forwarded.
 */
final class IndirectPings {
  private static final int NACK_PERCENT = 80;

  private final SwimCore core;
  private final Dissemination gossip;
  private final PendingPings pings;
  private final TokenBucket nonMembers =
      new TokenBucket(SwimLimits.NON_MEMBER_INDIRECT_PINGS_PER_SECOND);
  private int running;

  private record Task(
      IndirectPing request, PeerAddress requester, boolean amongMembers, PendingPing ping) {}

  IndirectPings(SwimCore core, Dissemination gossip, PendingPings pings) {
    this.core = core;
    this.gossip = gossip;
    this.pings = pings;
  }

  /**
   * Carries out a request, if there is room.
   *
   * @param from where the datagram came from
   * @param requester where the answer goes
   */
  void onIndirectPing(
      long nowNanos, PeerAddress from, PeerAddress requester, IndirectPing request) {
    PeerAddress target = request.target().withDefaultPort(core.localAddress().port());
    boolean amongMembers = core.table().at(from) != null && core.table().at(target) != null;
    if (!SwimLimits.isHost(target.ip()) || !hasRoom(nowNanos, amongMembers)) {
      core.counters().increment(SwimCounter.INDIRECT_PINGS_REFUSED);
      return;
    }
    long timeoutNanos = core.config().probe().timeout().toNanos();
    long nackNanos = timeoutNanos * NACK_PERCENT / 100;
    Task task = new Task(request, requester, amongMembers, pings.add(request.node(), target));
    running++;
    task.ping.whenAcked((now, sender, ack) -> onAck(now, task));
    task.ping.timeoutAt(nowNanos + nackNanos, now -> onLate(now, task, timeoutNanos - nackNanos));
    task.ping.sendUdp();
  }

  private boolean hasRoom(long nowNanos, boolean amongMembers) {
    return running < SwimLimits.INDIRECT_PINGS_MAX
        && (amongMembers || nonMembers.tryTake(nowNanos));
  }

  private void respond(long nowNanos, Task task, Message message) {
    if (task.amongMembers) {
      gossip.sendWithBroadcasts(nowNanos, task.requester, message);
    } else {
      core.out().packet(task.requester, List.of(message), false);
    }
  }

  private void onLate(long nowNanos, Task task, long restNanos) {
    task.ping.timeoutAt(nowNanos + restNanos, now -> end(task));
    if (task.request.nack()) {
      respond(nowNanos, task, new Nack(task.request.seqNo()));
    }
  }

  private void onAck(long nowNanos, Task task) {
    end(task);
    respond(nowNanos, task, new Ack(task.request.seqNo(), Bytes.EMPTY));
  }

  private void end(Task task) {
    task.ping.end();
    running--;
  }
}
