package io.paceline.gossip.internal.swim;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * A SWIM engine that runs in virtual time and records its output. It is named {@code a} by default.
 * Each peer has a one-letter name that determines its address.
 */
final class TestEngine {
  static final PeerAddress A = address("a");
  static final PeerAddress B = address("b");
  static final PeerAddress C = address("c");
  static final PeerAddress D = address("d");

  final RecordingOutbox out = new RecordingOutbox();
  final RecordingDelegate delegate = new RecordingDelegate();
  final FakeAdmissionPolicy admission = new FakeAdmissionPolicy();
  final SwimProtocol swim;
  long nowNanos;

  TestEngine() {
    this(SwimConfig.lan(), 1);
  }

  TestEngine(SwimConfig config, long seed) {
    this("a", config, seed);
  }

  TestEngine(String name, SwimConfig config, long seed) {
    swim =
        new SwimProtocol(
            name,
            address(name),
            config,
            new SplittableRandom(seed),
            new TestSizer(),
            out,
            delegate,
            admission,
            new HeapBudget().open(HeapShare.MEMBERS));
    swim.start(nowNanos, Bytes.EMPTY);
  }

  /**
   * Sizes each message as 50 bytes plus its metadata, which is enough to test budgets without a
   * codec.
   */
  static final class TestSizer implements MessageSizer {
    @Override
    public int bytes(Message message) {
      return message instanceof Alive alive ? 50 + alive.meta().size() : 50;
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

  static Alive alive(long incarnation, String name) {
    return new Alive(incarnation, name, address(name), Bytes.EMPTY, Versions.SERF);
  }

  TestEngine withoutKey() {
    admission.authenticated = false;
    return this;
  }

  /** Adds peers, and clears the output recorded so far. */
  TestEngine knows(String... names) {
    for (String name : names) {
      receive(address(name), alive(1, name));
    }
    out.clear();
    delegate.callbacks.clear();
    return this;
  }

  /**
   * Delivers a message. If gossip is encrypted and the message announces a new member, the
   * verification ping is acked immediately and omitted from the recorded output.
   */
  void receive(PeerAddress from, Message message) {
    boolean joins =
        admission.authenticated
            && message instanceof Alive alive
            && swim.member(alive.node()) == null
            && !delegate.isRememberedDead(alive.node());
    int sent = out.packets.size();
    swim.onMessage(nowNanos, from, message);
    if (joins
        && out.packets.size() > sent
        && out.packets.get(sent).parts().get(0) instanceof Ping ping) {
      swim.onMessage(nowNanos, out.packets.remove(sent).to(), new Ack(ping.seqNo(), Bytes.EMPTY));
    }
  }

  /**
   * Has a peer declare the member dead, lets the refutation period expire, and clears the recorded
   * output.
   */
  void learnsOfDeath(long incarnation, String name) {
    receive(address("z"), new Dead(incarnation, name, "z"));
    passAcking(1_000);
    out.clear();
    delegate.callbacks.clear();
  }

  /** Advances the clock, firing each timer at its scheduled time. */
  void pass(long millis) {
    swim.afterInput(nowNanos);
    long end = nowNanos + millis * 1_000_000;
    while (swim.nextDeadline() <= end) {
      nowNanos = Math.max(nowNanos, swim.nextDeadline());
      swim.onDeadline(nowNanos);
    }
    nowNanos = end;
  }

  /** Advances time until the engine pings a peer; returns the ping. */
  Ping passUntilPing() {
    int before = out.messages(Ping.class).size();
    for (int i = 0; i < 100_000; i++) {
      List<Ping> pings = out.messages(Ping.class);
      if (pings.size() > before) {
        return pings.get(before);
      }
      pass(1);
    }
    throw new AssertionError("no ping in 100 s");
  }

  /** Advances time while peers immediately ack every ping. */
  void passAcking(long millis) {
    passAcking(millis, true, true);
  }

  /** Advances time while peers ack pings, with a firewall that may drop UDP, TCP or both. */
  void passAcking(long millis, boolean udp, boolean tcp) {
    int acked = out.packets.size();
    int answered = out.opened.size();
    for (long i = 0; i < millis; i++) {
      pass(1);
      for (; tcp && answered < out.opened.size(); answered++) {
        RecordingOutbox.Opened opened = out.opened.get(answered);
        if (opened.first() instanceof Ping ping) {
          swim.onStream(nowNanos, opened.stream(), new Ack(ping.seqNo(), Bytes.EMPTY));
        }
      }
      for (; udp && acked < out.packets.size(); acked++) {
        for (Message message : out.packets.get(acked).parts()) {
          if (message instanceof Ping ping) {
            ack(ping);
          }
        }
      }
    }
  }

  /** Starts a push/pull and records its outcome in the delegate's callback list. */
  void pushPull(PeerAddress peer, boolean join) {
    swim.pushPull(
        nowNanos,
        peer,
        join,
        (now, failure, listed) ->
            delegate.callbacks.add(
                "push/pull with "
                    + peer
                    + ": "
                    + failure.map(StreamFailure::text).orElse("merged")));
  }

  void ack(Ping ping) {
    receive(address(ping.node()), new Ack(ping.seqNo(), Bytes.EMPTY));
  }

  /** Acks the last ping sent to the named member. */
  void ackLastPingTo(String name) {
    List<Ping> pings = out.messagesTo(address(name), Ping.class);
    ack(pings.get(pings.size() - 1));
  }

  /** Acks the last ping sent to the given address. */
  void ackLastPingAt(PeerAddress address) {
    List<Ping> pings = out.messagesTo(address, Ping.class);
    receive(address, new Ack(pings.get(pings.size() - 1).seqNo(), Bytes.EMPTY));
  }

  SwimState stateOf(String name) {
    return member(name).state();
  }

  SwimMember member(String name) {
    return Objects.requireNonNull(swim.member(name), () -> name + " is unknown");
  }
}
