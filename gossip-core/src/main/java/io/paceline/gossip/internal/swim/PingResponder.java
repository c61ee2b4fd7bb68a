package io.paceline.gossip.internal.swim;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.ratelimit.TokenBucket;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.IndirectPing;
import io.paceline.gossip.internal.message.Message.Nack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Responds to direct, TCP and indirect pings from peers (memberlist: handlePing). */
final class PingResponder {
  private static final int DEAD_MESSAGES_PER_SECOND = 16;

  private static final int NACK_PERCENT = 80;

  private final SwimContext context;
  private final LocalMember local;
  private final Dissemination gossip;

  private final EarlyPushPulls earlyPushPulls;
  private final TokenBucket deadMessages = new TokenBucket(DEAD_MESSAGES_PER_SECOND);

  private final PendingPings pings;
  private final TokenBucket nonMembers =
      new TokenBucket(SwimLimits.NON_MEMBER_INDIRECT_PINGS_PER_SECOND);
  private int indirectPingsRunning;

  PingResponder(
      SwimContext context,
      LocalMember local,
      Dissemination gossip,
      PendingPings pings,
      EarlyPushPulls earlyPushPulls) {
    this.context = context;
    this.local = local;
    this.gossip = gossip;
    this.pings = pings;
    this.earlyPushPulls = earlyPushPulls;
  }

  /**
   * Acks a ping. Broadcasts are not piggybacked on acks to non-members, because that would amplify
   * a 50-byte ping into a 1,400-byte response and waste retransmissions. The ping's source field
   * can be forged, so the sender counts as a member only if the datagram actually came from the
   * member's address.
   */
  void onPing(long nowNanos, PeerAddress from, Ping ping) {
    if (!isForUs(ping)) {
      return;
    }
    PeerAddress to = replyAddress(from, ping.source());
    boolean repliesToSource = to.equals(from);
    // A ping normally moves its sender to the back of our probe order (rule M3), but not if it has
    // a target address. Such pings are not probes and may be sent to every member, so counting them
    // would stop all members from probing the sender.
    boolean postponesProbe = repliesToSource && ping.target() == null;
    SwimMember member = postponesProbe ? context.table.recordContact(to) : context.table.at(to);
    Bytes payload = member == null ? Bytes.EMPTY : context.delegate.ackPayload();
    Ack ack =
        new Ack(ping.seqNo(), payload, seenElsewhere(from, ping), uptimeMillis(nowNanos, ping));
    if (member != null && repliesToSource && isSentBy(member, ping)) {
      gossip.sendWithBroadcasts(nowNanos, member, ack);
    } else {
      context.out.packet(to, List.of(ack), false);
    }
    // Also ack to the datagram's source, in case the sender's advertised address is unreachable.
    // Skip this for an alive member if gossip is authenticated, so that a ping replayed from
    // elsewhere gets no ack.
    if (!repliesToSource
        && !(context.admission.isAuthenticated()
            && member != null
            && member.state() == SwimState.ALIVE)) {
      context.out.packet(from, List.of(withoutPayload(ack)), false);
    }
    // Skip the lookup by name in the common case, where the sender is an alive member.
    if (member == null || member.state().isDown() || !member.name().equals(ping.sourceNode())) {
      context.table.reclaimAddress(ping.sourceNode(), from);
      onUnknownPinger(nowNanos, from, ping);
    }
  }

  /**
   * Handles a ping from a member that is not known to be alive. The ping itself is not trusted. If
   * the sender is recorded as dead or left, replies with the corresponding dead message so that the
   * sender can refute it.
   */
  private void onUnknownPinger(long nowNanos, PeerAddress from, Ping ping) {
    String name = ping.sourceNode();
    if (ping.node().isEmpty() || name.isEmpty() || context.table.isUp(name)) {
      return;
    }
    SwimMember former = context.table.get(name);
    if (former != null && former.address().equals(from) && deadMessages.tryTake(nowNanos)) {
      context.out.packet(from, List.of(former.suspectOrDeadMessage(context.localName)), false);
    }
    earlyPushPulls.onUnknownMember(nowNanos, name);
  }

  /** Acks a ping received on an incoming stream. */
  void onTcpPing(long nowNanos, StreamId stream, Ping ping) {
    if (isForUs(ping)) {
      context.out.reply(
          stream, new Ack(ping.seqNo(), Bytes.EMPTY, null, uptimeMillis(nowNanos, ping)));
    } else {
      context.out.closeStream(stream);
    }
  }

  /**
   * Returns whether the ping names the given member as its sender. Pings from older memberlist
   * versions don't include the sender's name.
   */
  private static boolean isSentBy(SwimMember member, Ping ping) {
    return ping.sourceNode().isEmpty()
        ? member.state() == SwimState.ALIVE
        : member.state().isUp() && member.name().equals(ping.sourceNode());
  }

  boolean isForUs(Ping ping) {
    return (ping.node().isEmpty() || context.isLocal(ping.node()))
        && (ping.target() == null || ping.target().equals(context.localAddress()));
  }

  /**
   * Returns the datagram's source address if the sender advertises a different IP address and is
   * not known to be alive; otherwise returns null. A difference in address family is ignored,
   * because a dual-stack host sends from whichever family the receiver uses.
   */
  private @Nullable PeerAddress seenElsewhere(PeerAddress from, Ping ping) {
    if (!ping.advertisesOtherIp(from)) {
      return null;
    }
    SwimMember sender = context.table.get(ping.sourceNode());
    return sender != null && sender.state().isUp() ? null : from;
  }

  private long uptimeMillis(long nowNanos, Ping ping) {
    return ping.target() == null ? 0 : local.uptimeMillis(nowNanos);
  }

  private static Ack withoutPayload(Ack ack) {
    return new Ack(ack.seqNo(), Bytes.EMPTY, ack.seen(), ack.uptimeMillis());
  }

  /**
   * Returns the address to reply to. The message's source field is used only if it is a member's
   * address; otherwise the reply goes to the datagram's sender. This prevents a non-member from
   * directing acks at a third party.
   */
  private PeerAddress replyAddress(PeerAddress from, @Nullable PeerAddress source) {
    if (source == null || source.equals(from) || context.table.at(source) == null) {
      return from;
    }
    return source;
  }

  // ---- indirect pings ----

  /*
   * This node pings a target on behalf of a peer (SWIM's ping-req). A timely ack is forwarded.
   * Otherwise a nack is sent, so that the requester can distinguish a dead target from a fault in
   * its own network.
   *
   * Requests between members are bounded by the number of concurrent pings. If the requester or the
   * target is unknown, the request may be a reflection attack, or a join broadcast may be in
   * transit. Such requests are rate-limited, and their acks carry no broadcasts.
   *
   * We send the nack at 80 % of the probe timeout, as in Lifeguard, which leaves 20 % for its trip
   * back before the requester's round ends. memberlist waits the full timeout, so its nacks arrive
   * too late and every failed probe degrades the requester's local health.
   *
   * The requester's round may end sooner than a probe timeout after its request, because it has
   * tuned its probe interval (rule M23) or uses the wan profile. We then leave the same time for
   * the trip back, because the network is no faster. An ack that arrives after the nack is still
   * forwarded.
   */

  private record Relay(
      IndirectPing request, PeerAddress requester, boolean amongMembers, PendingPing ping) {}

  /** Sends a ping on behalf of a peer, unless a limit is reached. */
  void onIndirectPing(long nowNanos, PeerAddress from, IndirectPing request) {
    PeerAddress requester = replyAddress(from, request.source());
    PeerAddress target = request.target().withDefaultPort(context.localAddress().port());
    boolean amongMembers = context.table.at(from) != null && context.table.at(target) != null;
    if (!SwimLimits.isHost(target.ip()) || !isWithinLimits(nowNanos, amongMembers)) {
      context.counters.increment(SwimCounter.INDIRECT_PINGS_REFUSED);
      return;
    }
    Tuning tuning = context.tuningOf(context.table.at(requester));
    long requesterNanos = pings.roundTrips().probeTimeoutNanos(request.node(), tuning);
    long profileNanos = pings.roundTrips().probeTimeoutNanos(request.node());
    long returnTripNanos = profileNanos - profileNanos * NACK_PERCENT / 100;
    long roundLeftNanos = pings.roundTrips().indirectTimeoutNanos(request.node(), tuning);
    long nackNanos = Math.max(0, Math.min(requesterNanos, roundLeftNanos) - returnTripNanos);
    long timeoutNanos = Math.max(requesterNanos, profileNanos);
    Relay relay = new Relay(request, requester, amongMembers, pings.add(request.node(), target));
    indirectPingsRunning++;
    relay.ping.whenAcked((now, _, _) -> onAck(now, relay));
    // Unlike other timeouts, this one is not postponed if we are running late. The requester may be
    // on time, and would blame itself for a missing nack (rule M5).
    relay.ping.runAt(nowNanos + nackNanos, now -> onNackDue(now, relay, timeoutNanos - nackNanos));
    relay.ping.sendUdp();
  }

  private boolean isWithinLimits(long nowNanos, boolean amongMembers) {
    return indirectPingsRunning < SwimLimits.MAX_INDIRECT_PINGS
        && (amongMembers || nonMembers.tryTake(nowNanos));
  }

  private void respond(long nowNanos, Relay relay, Message message) {
    if (relay.amongMembers) {
      gossip.sendWithBroadcasts(nowNanos, relay.requester, message);
    } else {
      context.out.packet(relay.requester, List.of(message), false);
    }
  }

  private void onNackDue(long nowNanos, Relay relay, long restNanos) {
    relay.ping.timeoutAt(nowNanos + restNanos, _ -> end(relay));
    if (relay.request.nack()) {
      respond(nowNanos, relay, new Nack(relay.request.seqNo()));
    }
  }

  private void onAck(long nowNanos, Relay relay) {
    end(relay);
    respond(nowNanos, relay, new Ack(relay.request.seqNo(), Bytes.EMPTY));
  }

  private void end(Relay relay) {
    relay.ping.end();
    indirectPingsRunning--;
  }
}
