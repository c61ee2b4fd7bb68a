package io.paceline.gossip.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.Ack;
import io.paceline.gossip.message.IndirectPing;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.Ping;
import io.paceline.gossip.message.SwimState;
import io.paceline.ratelimit.TokenBucket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Responds to the pings of peers: direct, over TCP, and indirect (memberlist: handlePing). */
final class PingResponder {
  private static final int DEAD_MESSAGES_PER_SECOND = 16;

  private final SwimCore core;
  private final LocalMember local;
  private final Dissemination gossip;
  private final IndirectPings indirectPings;
  private final PeerPaths paths;
  private final EarlyPushPulls earlyPushPulls;
  private final TokenBucket deadMessages = new TokenBucket(DEAD_MESSAGES_PER_SECOND);

  PingResponder(
      SwimCore core,
      LocalMember local,
      Dissemination gossip,
      IndirectPings indirectPings,
      PeerPaths paths,
      EarlyPushPulls earlyPushPulls) {
    this.core = core;
    this.local = local;
    this.gossip = gossip;
    this.indirectPings = indirectPings;
    this.paths = paths;
    this.earlyPushPulls = earlyPushPulls;
  }

  /**
   * A non-member gets a bare ack: its 50 bytes must not cause 1,400, nor use up the transmissions
   * of broadcasts. The source that a ping names proves nothing, so the ack carries broadcasts only
   * if the datagram came from the member's address.
   */
  void onPing(long nowNanos, PeerAddress from, Ping ping) {
    if (!isForUs(ping)) {
      return;
    }
    PeerAddress to = replyAddress(from, ping.source());
    boolean isItself = to.equals(from);
    // A ping with a target is no probe, and may go to all members. None would then probe its
    // sender.
    boolean postponesProbe =
        isItself && ping.target() == null && core.uses(Mechanism.LONGEST_SILENT_FIRST);
    SwimMember member = postponesProbe ? core.table().recordContact(to) : core.table().at(to);
    Bytes payload = member == null ? Bytes.EMPTY : core.delegate().ackPayload();
    Ack ack =
        new Ack(ping.seqNo(), payload, seenElsewhere(from, ping), uptimeMillis(nowNanos, ping));
    if (member != null
        && isItself
        && (isSentBy(member, ping) || !core.uses(Mechanism.ADDRESS_REUSE_GUARD))) {
      gossip.sendWithBroadcasts(nowNanos, member, ack);
    } else {
      core.out().packet(to, List.of(ack), false);
    }
    if (!isItself) { // it may not be reachable at the address that it advertises
      core.out().packet(from, List.of(withoutPayload(ack)), false);
    }
    // Most pings come from alive members: they cost no look-up by name.
    if (member == null || member.state().isDown() || !member.name().equals(ping.sourceNode())) {
      onUnknownPinger(nowNanos, from, ping);
    }
  }

  /** The ping itself is not trusted. A sender that is dead or left is told so, and can refute. */
  private void onUnknownPinger(long nowNanos, PeerAddress from, Ping ping) {
    String name = ping.sourceNode();
    if (ping.node().isEmpty()
        || name.isEmpty()
        || core.table().isUp(name)
        || !core.uses(Mechanism.UNKNOWN_PINGERS)) {
      return;
    }
    SwimMember former = core.table().get(name);
    if (former != null && former.address().equals(from) && deadMessages.tryTake(nowNanos)) {
      core.out().packet(from, List.of(former.suspectOrDeadMessage(core.localName())), false);
    }
    earlyPushPulls.onUnknownPinger(nowNanos, name);
  }

  /** A ping on a stream that a peer opened. */
  void onTcpPing(long nowNanos, StreamId stream, Ping ping) {
    if (isForUs(ping)) {
      core.out()
          .reply(stream, new Ack(ping.seqNo(), Bytes.EMPTY, null, uptimeMillis(nowNanos, ping)));
      SwimMember sender = core.table().get(ping.sourceNode());
      if (sender != null && !core.isLocal(sender.name())) { // it got no ack over UDP
        paths.check(nowNanos, sender.address());
      }
    } else {
      core.out().closeStream(stream);
    }
  }

  void onIndirectPing(long nowNanos, PeerAddress from, IndirectPing request) {
    indirectPings.onIndirectPing(nowNanos, from, replyAddress(from, request.source()), request);
  }

  /** Whether the ping names the member that we know at its address; old versions name none. */
  private static boolean isSentBy(SwimMember member, Ping ping) {
    return ping.sourceNode().isEmpty()
        ? member.state() == SwimState.ALIVE
        : member.state().isUp() && member.name().equals(ping.sourceNode());
  }

  private boolean isForUs(Ping ping) {
    return (ping.node().isEmpty() || core.isLocal(ping.node()))
        && (ping.target() == null || ping.target().equals(core.localAddress()));
  }

  /**
   * Where a ping came from, if its sender advertises another IP address and is no alive member
   * here; else null. A host with both families sends from an address of the receiver's family.
   */
  private @Nullable PeerAddress seenElsewhere(PeerAddress from, Ping ping) {
    if (!ping.advertisesOtherIp(from)) {
      return null;
    }
    SwimMember sender = core.table().get(ping.sourceNode());
    return sender != null && sender.state().isUp() ? null : from;
  }

  private long uptimeMillis(long nowNanos, Ping ping) {
    return ping.target() == null ? 0 : local.uptimeMillis(nowNanos);
  }

  private static Ack withoutPayload(Ack ack) {
    return new Ack(ack.seqNo(), Bytes.EMPTY, ack.seen(), ack.uptimeMillis());
  }

  /**
   * Where an answer goes: to the source that the message names, if that is a member's address.
   * Otherwise to the datagram's sender, so that a non-member cannot aim acks at a third party.
   */
  private PeerAddress replyAddress(PeerAddress from, @Nullable PeerAddress source) {
    if (source == null || source.equals(from) || core.table().at(source) == null) {
      return from;
    }
    return source;
  }
}
