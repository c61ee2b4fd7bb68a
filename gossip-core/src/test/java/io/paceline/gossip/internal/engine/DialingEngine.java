package io.paceline.gossip.internal.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.swim.CloseReason;
import io.paceline.gossip.internal.swim.MessageSizer;
import io.paceline.gossip.internal.swim.StreamId;
import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.wire.MessageCodec;
import io.paceline.testing.VirtualTime;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Runs an engine in virtual time and records the addresses it dials when joining. By default, a
 * dial hangs until it times out. Call {@link #refuses} to make it fail immediately, or {@link
 * #appears} to simulate a process that accepts the dial and acks pings addressed to it. Host names
 * are resolved from a table that the test can modify.
 */
final class DialingEngine implements Outbox {
  private static final Duration HANGS = Duration.ofSeconds(10);

  /** A connection attempt, timestamped in milliseconds since startup. */
  record Dial(long atMillis, PeerAddress to) {}

  final List<Dial> dials = new ArrayList<>();

  /** The TCP pings that the engine sent in addition to its UDP pings. */
  final List<Dial> pings = new ArrayList<>();

  final List<EngineEvent> emitted = new ArrayList<>();
  final Map<String, List<PeerAddress>> dns = new HashMap<>();
  private final Map<PeerAddress, String> up = new HashMap<>();

  /** The member list reported by the process at each address. */
  private final Map<PeerAddress, List<PushPullNode>> shown = new HashMap<>();

  /** The time of each DNS lookup, in milliseconds. */
  final List<Long> lookups = new ArrayList<>();

  private final Set<PeerAddress> refusing = new HashSet<>();
  private final Map<PeerAddress, CloseReason> failing = new HashMap<>();
  private final GossipEngine engine;
  private final VirtualTime time;
  private int incomingStreams;

  DialingEngine(long seed) {
    engine =
        new DefaultGossipEngine(
            EngineConfig.builder("a", address(1), Map.of(), SwimConfig.lan()).build(),
            new Sizer(),
            new SplittableRandom(seed),
            null,
            this,
            new HeapBudget());
    time = new VirtualTime(0, engine::nextDeadline, this::onDeadline);
    engine.start(time.now());
  }

  private void onDeadline() {
    engine.onDeadline(time.now());
  }

  static PeerAddress address(int last) {
    return address(0, last);
  }

  private static PeerAddress address(int third, int last) {
    try {
      byte[] ip = {10, 0, (byte) third, (byte) last};
      return new PeerAddress(InetAddress.getByAddress(ip), 7946);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  void command(Command command) {
    engine.onCommand(time.now(), command);
  }

  /** Simulates a reachable host that refuses connections because the port is not open yet. */
  void refuses(PeerAddress address) {
    refusing.add(address);
  }

  /**
   * Simulates a member at this address. Its member list also includes {@code others}, which have no
   * running process.
   */
  void appears(String name, PeerAddress address, String... others) {
    up.put(address, name);
    List<PushPullNode> nodes = new ArrayList<>(List.of(node(name, address)));
    for (String other : others) {
      nodes.add(node(other, address(9, nodes.size())));
    }
    shown.put(address, nodes);
  }

  /** Makes the given number of members join the engine, one at a time. */
  void isJoinedBy(int members) {
    for (int i = 0; i < members; i++) {
      appears("m" + i, address(1, i));
      pushesFrom(address(1, i));
      pass(Duration.ofMillis(100));
    }
  }

  /** Simulates a NAT or load balancer that routes this address back to the engine itself. */
  void leadsBack(PeerAddress address) {
    up.put(address, "a");
    shown.put(address, List.of(node("a", address(1))));
  }

  /**
   * Makes the process at {@code advertised} also reachable at {@code alias}, an address it does not
   * advertise.
   */
  void leadsTo(PeerAddress alias, PeerAddress advertised) {
    up.put(alias, up.get(advertised));
    shown.put(alias, shown.get(advertised));
  }

  /** Simulates a process with a different key at this address. */
  void hasOtherKey(PeerAddress address) {
    failing.put(address, CloseReason.MALFORMED);
  }

  /** Simulates a proxy without a backend at this address. */
  void closesConnections(PeerAddress address) {
    failing.put(address, CloseReason.CLOSED_BY_PEER);
  }

  /** Makes the process at this address start a push/pull with its member list. */
  void pushesFrom(PeerAddress address) {
    PushPull state = new PushPull(true, shown.getOrDefault(address, List.of()), Bytes.EMPTY);
    engine.onStream(time.now(), new StreamId(false, incomingStreams++), state);
  }

  Optional<String> joinProblem() {
    return engine.problems().stream().findFirst();
  }

  CatalogSnapshot catalog() {
    return engine.catalog();
  }

  Freshness freshness() {
    return engine.catalog().freshness();
  }

  /** Simulates the loss of the host at this address. */
  void vanishes(PeerAddress address) {
    up.remove(address);
  }

  private static PushPullNode node(String name, PeerAddress address) {
    return new PushPullNode(name, address, Bytes.EMPTY, 1, SwimState.ALIVE, Versions.SERF);
  }

  long nowMillis() {
    return time.now() / 1_000_000;
  }

  boolean knows(String name) {
    return engine.members().stream().anyMatch(member -> member.name().equals(name));
  }

  void pass(Duration duration) {
    time.runFor(duration);
  }

  // ---- Outbox ----

  @Override
  public void openStream(StreamId stream, PeerAddress to, Message first) {
    if (first instanceof Ping) {
      pings.add(new Dial(nowMillis(), to));
      if (!up.containsKey(to) && refusing.contains(to)) {
        time.after(
            Duration.ofMillis(1),
            () -> engine.onStreamClosed(time.now(), stream, CloseReason.REFUSED));
      }
      return;
    }
    if (!(first instanceof PushPull state && state.join())) {
      return;
    }
    dials.add(new Dial(nowMillis(), to));
    String name = up.get(to);
    CloseReason failure = failing.get(to);
    if (failure != null) {
      time.after(Duration.ofMillis(1), () -> engine.onStreamClosed(time.now(), stream, failure));
    } else if (name == null && refusing.contains(to)) {
      time.after(
          Duration.ofMillis(1),
          () -> engine.onStreamClosed(time.now(), stream, CloseReason.REFUSED));
    } else if (name == null) {
      time.after(HANGS, () -> engine.onStreamClosed(time.now(), stream, CloseReason.TIMED_OUT));
    } else {
      PushPull answer = new PushPull(true, shown.getOrDefault(to, List.of()), Bytes.EMPTY);
      time.after(Duration.ofMillis(1), () -> engine.onStream(time.now(), stream, answer));
    }
  }

  @Override
  public void resolve(String seed) {
    lookups.add(nowMillis());
    time.after(
        Duration.ofMillis(1),
        () -> engine.onResolved(time.now(), seed, dns.getOrDefault(seed, List.of())));
  }

  @Override
  public void event(EngineEvent event) {
    emitted.add(event);
  }

  @Override
  public void packet(PeerAddress to, List<Message> parts, boolean checksum) {
    for (Message part : parts) {
      if (part instanceof Ping ping && ping.node().equals(up.get(to))) {
        Ack ack = new Ack(ping.seqNo(), Bytes.EMPTY);
        time.after(Duration.ofMillis(1), () -> engine.onPacket(time.now(), to, List.of(ack)));
      }
    }
  }

  @Override
  public void keepStream(StreamId stream) {}

  @Override
  public void reply(StreamId stream, Message message) {}

  @Override
  public void closeStream(StreamId stream) {}

  private static final class Sizer implements MessageSizer {
    @Override
    public int bytes(Message message) {
      return MessageCodec.encodedBytes(message);
    }

    @Override
    public int maxPacketBytes() {
      return 1400;
    }
  }

  @Override
  public void fault(String kind, PeerAddress peer, String detail) {
    throw new AssertionError(kind);
  }
}
