package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SerfMessage;
import io.paceline.gossip.internal.message.SerfMessage.SerfState;
import io.paceline.gossip.internal.swim.MessageSizer;
import io.paceline.gossip.internal.swim.PacketBuilder;
import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.wire.MessageCodec;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs the Serf layer for a member named {@code a} on top of a {@link FakeSwim}, in virtual time.
 * Each peer has a one-letter name that determines its address.
 */
final class TestSerf {
  static final PeerAddress A = address("a");
  static final PeerAddress B = address("b");
  static final PeerAddress C = address("c");

  final FakeSwim swim = new FakeSwim("a");
  final RecordingSerfEvents events = new RecordingSerfEvents();
  final SerfProtocol serf;
  long nowNanos;

  TestSerf() {
    this(SerfConfig.DEFAULT);
  }

  TestSerf(SerfConfig config) {
    this(config, null);
  }

  TestSerf(SerfConfig config, @Nullable KeyManager keys) {
    this(SwimConfig.lan(), config, keys);
  }

  TestSerf(SwimConfig swimConfig, SerfConfig config, @Nullable KeyManager keys) {
    serf =
        new SerfProtocol(
            "a",
            swim,
            swimConfig,
            config,
            new RealSizer(),
            new SplittableRandom(1),
            keys,
            events,
            new HeapBudget().open(HeapShare.MEMBERS));
    swim.start(serf);
    serf.start(nowNanos, Instant.EPOCH);
    events.membership.clear();
  }

  /** Reports the real encoded size of messages in unencrypted packets. */
  static final class RealSizer implements MessageSizer {
    @Override
    public int bytes(Message message) {
      return MessageCodec.encodedBytes(message);
    }

    @Override
    public int maxPacketBytes() {
      return 1400;
    }
  }

  static PeerAddress address(String name) {
    try {
      byte[] ip = {127, 0, 0, (byte) name.charAt(0)};
      return new PeerAddress(InetAddress.getByAddress(ip), 7946);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  /** Adds live peers and clears the membership events recorded so far. */
  TestSerf knows(String... names) {
    for (String name : names) {
      up(name);
    }
    events.membership.clear();
    return this;
  }

  void up(String name) {
    swim.up(nowNanos, name, Bytes.EMPTY);
  }

  void receive(SerfMessage message) {
    receive(SerfCodec.encode(message));
  }

  void receive(Bytes body) {
    serf.onUserMessage(nowNanos, body);
  }

  void merge(SerfState state, boolean join) {
    serf.mergeState(nowNanos, SerfCodec.encode(state), join);
  }

  SerfState localState() {
    return (SerfState) decode(serf.localState(nowNanos));
  }

  /** Advances the clock, firing each timer at its scheduled time. */
  void pass(Duration time) {
    long end = nowNanos + time.toNanos();
    while (swim.timers().next() <= end) {
      nowNanos = Math.max(nowNanos, swim.timers().next());
      swim.timers().run(nowNanos);
    }
    nowNanos = end;
  }

  /** Returns the messages in the next gossip packet, and counts one transmission for each. */
  List<SerfMessage> nextPacket() {
    PacketBuilder packet = new PacketBuilder(null, B, new RealSizer());
    serf.fill(packet);
    return packet.parts().stream().map(part -> decode(((UserMessage) part).body())).toList();
  }

  /** Drains the broadcast queue, and returns each message once. */
  List<SerfMessage> broadcasts() {
    List<SerfMessage> all = new ArrayList<>();
    while (serf.hasBroadcasts()) {
      for (SerfMessage message : nextPacket()) {
        if (!all.contains(message)) {
          all.add(message);
        }
      }
    }
    return all;
  }

  List<SerfMessage> sentTo(PeerAddress to) {
    return swim.sent.stream()
        .filter(sent -> sent.to().equals(to))
        .map(sent -> decode(sent.body()))
        .toList();
  }

  Member member(String name) {
    return serf.members().stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is not among " + serf.members()));
  }

  MemberStatus status(String name) {
    return member(name).status();
  }

  List<String> memberNames() {
    return serf.members().stream().map(Member::name).toList();
  }

  static SerfMessage decode(Bytes body) {
    try {
      return SerfCodec.decode(body);
    } catch (WireFormatException e) {
      throw new AssertionError(e);
    }
  }
}
