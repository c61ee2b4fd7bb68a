package io.paceline.gossip.internal.engine;

import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.CloseReason;
import io.paceline.gossip.internal.swim.MessageSizer;
import io.paceline.gossip.internal.swim.StreamId;
import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.wire.MessageCodec;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.StreamCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.gossip.internal.wire.WireOptions;
import io.paceline.testing.VirtualTime;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a few complete engines on one thread in virtual time. The network delivers encoded bytes
 * after a fixed delay, so each node can have its own keys and label. Seeds are resolved by node
 * name.
 */
final class EngineNet {
  /** The receiving side of a stream. */
  private record Incoming(Node opener, StreamId theirs) {}

  private final VirtualTime time = new VirtualTime(0, this::nextDeadline, this::runDeadlines);
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<String, Integer> places = new LinkedHashMap<>();
  private final Duration delay;

  EngineNet() {
    this(Duration.ofMillis(1));
  }

  EngineNet(Duration delay) {
    this.delay = delay;
  }

  private void later(Runnable action) {
    time.after(delay, action);
  }

  Node start(String name, String... seeds) {
    return start(name, WireOptions.plain(), seeds);
  }

  /** Starts a node. A restarted node gets its previous address. */
  Node start(String name, WireOptions wire, String... seeds) {
    return start(name, name, wire, seeds);
  }

  /**
   * Starts a process whose node name may already be in use.
   *
   * @param host the host name that other nodes use as a seed; hosts are assigned addresses in order
   *     of first use
   */
  Node startAt(String host, String name, String... seeds) {
    return start(host, name, WireOptions.plain(), seeds);
  }

  private Node start(String host, String name, WireOptions wire, String... seeds) {
    Node node = new Node(name, places.computeIfAbsent(host, n -> places.size() + 1), wire);
    nodes.put(host, node);
    node.engine.start(time.now());
    node.engine.onCommand(time.now(), new Command.Join(List.of(seeds)));
    return node;
  }

  /** Simulates a crash by disconnecting and stopping a node. */
  void crash(Node node) {
    nodes.values().remove(node);
  }

  long nowNanos() {
    return time.now();
  }

  /** Runs an action periodically. */
  void every(long periodNanos, Runnable action) {
    time.after(
        Duration.ofNanos(periodNanos),
        () -> {
          action.run();
          every(periodNanos, action);
        });
  }

  /** Advances time. */
  void run(long seconds) {
    time.runFor(Duration.ofSeconds(seconds));
  }

  /** Advances time until the condition holds. */
  void until(BooleanSupplier condition, long maxSeconds) {
    if (!time.runUntil(condition, Duration.ofSeconds(maxSeconds))) {
      throw new AssertionError("not within " + maxSeconds + " virtual seconds");
    }
  }

  private long nextDeadline() {
    return nodes.values().stream()
        .mapToLong(node -> node.engine.nextDeadline())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private void runDeadlines() {
    for (Node node : List.copyOf(nodes.values())) {
      if (node.engine.nextDeadline() <= time.now()) {
        node.engine.onDeadline(time.now());
      }
    }
  }

  private @Nullable Node at(PeerAddress address) {
    for (Node node : nodes.values()) {
      if (node.address.equals(address)) {
        return node;
      }
    }
    return null;
  }

  /** An engine and its simulated network endpoint. */
  final class Node implements Outbox {
    final String name;
    PeerAddress address;
    final GossipEngine engine;
    final List<EngineEvent> emitted = new ArrayList<>();
    final List<String> faults = new ArrayList<>();
    final List<PeerAddress> closedIdleConnections = new ArrayList<>();
    int packetsSent;

    /** The number of packets and streams that this node failed to decode. */
    int refused;

    private final PacketCodec packets;
    private final StreamCodec streams;
    private final Map<StreamId, Incoming> incomingStreams = new LinkedHashMap<>();

    Node(String name, int index, WireOptions wire) {
      this.name = name;
      this.address = address(index);
      this.packets = new PacketCodec(wire);
      this.streams = new StreamCodec(wire);
      this.engine =
          new DefaultGossipEngine(
              EngineConfig.builder(name, address, Map.of("role", name), SwimConfig.lan()).build(),
              new Sizer(packets.overheadBytes()),
              random.split(),
              null,
              this,
              new HeapBudget());
    }

    void command(Command command) {
      engine.onCommand(time.now(), command);
    }

    /** Changes the address of this node's host. */
    void moveTo(int index) {
      address = address(index);
      command(new Command.Advertise(address));
    }

    /** Injects messages from outside the simulated cluster. */
    void receive(PeerAddress from, Message... parts) {
      engine.onPacket(time.now(), from, List.of(parts));
    }

    /** Returns this node's view of a member, or null if the member is unknown. */
    @Nullable MemberStatus sees(String member) {
      return engine.members().stream()
          .filter(m -> m.name().equals(member))
          .map(Member::status)
          .findFirst()
          .orElse(null);
    }

    List<String> instances(String service) {
      return engine.catalog().service(service).entries().stream()
          .map(entry -> entry.node().name() + "/" + entry.instance().id())
          .toList();
    }

    @Override
    public void packet(PeerAddress to, List<Message> parts, boolean checksum) {
      packetsSent++;
      byte[] sent = packets.encode(parts, checksum);
      later(
          () -> {
            Node receiver = at(to);
            if (receiver != null && nodes.containsValue(this)) {
              receiver.onPacket(address, sent);
            }
          });
    }

    private void onPacket(PeerAddress from, byte[] packet) {
      try {
        engine.onPacket(time.now(), from, packets.decode(packet, problem -> refused++));
      } catch (WireFormatException e) {
        refused++;
      }
    }

    @Override
    public void openStream(StreamId stream, PeerAddress to, Message first) {
      byte[] sent = streams.encode(first, true);
      later(
          () -> {
            Node receiver = at(to);
            if (receiver == null) {
              engine.onStreamClosed(time.now(), stream, CloseReason.CONNECT_FAILED);
              return;
            }
            StreamId accepted = new StreamId(false, receiver.incomingStreams.size());
            receiver.incomingStreams.put(accepted, new Incoming(this, stream));
            if (!receiver.onStreamBytes(accepted, sent)) {
              engine.onStreamClosed(time.now(), stream, CloseReason.CLOSED_BY_PEER);
            }
          });
    }

    /** Delivers stream bytes, and returns whether they could be decoded. */
    private boolean onStreamBytes(StreamId stream, byte[] bytes) {
      try {
        Message message = streams.decoder(!stream.outgoing()).feed(bytes);
        engine.onStream(time.now(), stream, Objects.requireNonNull(message));
        return true;
      } catch (WireFormatException e) {
        refused++;
        return false;
      }
    }

    @Override
    public void closeIdleConnection(PeerAddress peer) {
      closedIdleConnections.add(peer);
    }

    @Override
    public void keepStream(StreamId stream) {}

    @Override
    public void reply(StreamId stream, Message message) {
      Incoming incoming = Objects.requireNonNull(incomingStreams.get(stream));
      byte[] sent = streams.encode(message, false);
      later(
          () -> {
            if (!incoming.opener.onStreamBytes(incoming.theirs, sent)) {
              incoming.opener.engine.onStreamClosed(
                  time.now(), incoming.theirs, CloseReason.MALFORMED);
            }
          });
    }

    @Override
    public void closeStream(StreamId stream) {}

    @Override
    public void event(EngineEvent event) {
      emitted.add(event);
    }

    @Override
    public void fault(String kind, PeerAddress peer, String detail) {
      faults.add(kind);
    }

    @Override
    public void resolve(String seed) {
      later(
          () -> {
            Node node = nodes.get(seed);
            engine.onResolved(time.now(), seed, node == null ? List.of() : List.of(node.address));
          });
    }
  }

  private static PeerAddress address(int index) {
    try {
      return new PeerAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) index}), 7946);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  private record Sizer(int overheadBytes) implements MessageSizer {
    @Override
    public int bytes(Message message) {
      return MessageCodec.encodedBytes(message);
    }

    @Override
    public int maxPacketBytes() {
      return 1400 - overheadBytes;
    }
  }
}
