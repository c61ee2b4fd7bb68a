package io.paceline.benchmarks.scale;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.engine.DefaultGossipEngine;
import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.message.SerfMessage.SerfState;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Vector;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.replication.CatalogFormat;
import io.paceline.gossip.internal.replication.CatalogTags;
import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.swim.SwimMath;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.StreamCodec;
import io.paceline.gossip.internal.wire.StreamDecoder;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.gossip.internal.wire.WireLimits;
import io.paceline.gossip.internal.wire.WireOptions;
import io.paceline.simulator.scale.SampleFleet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an agent's peers. Each simulated peer, or stand-in, has its own loopback address but
 * doesn't run a gossip engine. The stand-ins ack the agent's pings, answer its push/pulls, refute
 * its suspicions, and ignore its other broadcasts. Not thread-safe.
 */
final class StandIns implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final Bytes META =
      DefaultGossipEngine.meta(Map.of("dc", "dc1", CatalogTags.AGENT, "1"));
  private static final Bytes COORDINATE =
      SerfCodec.encodeCoordinate(new Coordinate(Vector.of(new double[8]), 1, 0, 1e-4));

  private final PacketCodec packets = new PacketCodec(WireOptions.plain());
  private final StreamCodec streams = new StreamCodec(WireOptions.plain());
  private final ByteBuffer buffer = ByteBuffer.allocate(WireLimits.DATAGRAM_BYTES);
  private final Random random = new Random(1);
  private final Selector selector = Selector.open();
  private final List<PushPullNode> members = new ArrayList<>();
  private final List<DatagramChannel> sockets = new ArrayList<>();
  private final InetSocketAddress agent;
  private UnaryOperator<Bytes> catalog = body -> Bytes.EMPTY;
  private int named;
  private long packetsReceived;
  private long pushPulls;

  /**
   * Binds a UDP socket for each peer, on consecutive IP addresses after the agent's. The peers
   * share one wildcard TCP listener to halve the number of file descriptors.
   */
  StandIns(int count, InetSocketAddress agent) throws IOException {
    this.agent = agent;
    ServerSocketChannel listener = ServerSocketChannel.open().bind(null);
    listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    int first = ByteBuffer.wrap(agent.getAddress().getAddress()).getInt() + 1;
    for (int i = 0; i < count; i++) {
      InetAddress ip = InetAddress.getByAddress(ByteBuffer.allocate(4).putInt(first + i).array());
      InetSocketAddress address = new InetSocketAddress(ip, listener.socket().getLocalPort());
      DatagramChannel socket = DatagramChannel.open().bind(address);
      socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);

      sockets.add(socket);
      members.add(newMember(PeerAddress.of(address)));
    }
  }

  private PushPullNode newMember(PeerAddress address) {
    return member(SampleFleet.pod(named++), address, 1);
  }

  private static PushPullNode member(String name, PeerAddress address, long incarnation) {
    return new PushPullNode(name, address, META, incarnation, SwimState.ALIVE, Versions.SERF);
  }

  PeerAddress seed() {
    return members.get(0).address();
  }

  List<PushPullNode> members() {
    return List.copyOf(members);
  }

  /** Sets the handler for catalog messages from the agent. By default, they are ignored. */
  void catalog(UnaryOperator<Bytes> receiver) {
    catalog = receiver;
  }

  /**
   * Sends a catalog message to the agent, over TCP if {@code reliable} is true and over UDP
   * otherwise.
   */
  void sendCatalog(Bytes body, boolean reliable) {
    Message message = new Message.UserMessage(body);
    try {
      if (reliable) {
        try (Socket socket = new Socket(agent.getAddress(), agent.getPort())) {
          socket.getOutputStream().write(streams.encode(message, true));
        }
      } else {
        send(sockets.get(0), message);
      }
    } catch (IOException e) {
      System.err.println("could not send a catalog message; the agent has to ask again: " + e);
    }
  }

  private Bytes onUserMessage(Bytes body) {
    return body.at(0) == CatalogFormat.FIRST_BYTE ? catalog.apply(body) : Bytes.EMPTY;
  }

  long packetsReceived() {
    return packetsReceived;
  }

  /** Returns the number of push/pulls initiated by either side. */
  long pushPulls() {
    return pushPulls;
  }

  /** Pings the agent from a random peer. */
  void ping(String agentName) throws IOException {
    int from = random.nextInt(members.size());
    send(
        sockets.get(from),
        new Ping(from, agentName, members.get(from).name(), members.get(from).address()));
  }

  /**
   * Simulates churn by reporting one peer as suspect and then dead, and announcing a new peer at
   * the same address.
   */
  void replaceOne() throws IOException {
    int index = named % members.size();
    PushPullNode old = members.get(index);
    PushPullNode fresh = newMember(old.address());

    for (int accuser = 1; accuser <= 3; accuser++) {
      broadcast(
          new Suspect(
              old.incarnation(),
              old.name(),
              members.get((index + accuser) % members.size()).name()));
    }
    broadcast(new Dead(old.incarnation(), old.name(), fresh.name()));
    announce(index, fresh);
  }

  /** Sends a broadcast to the agent as many times as it would arrive in a real cluster. */
  private void broadcast(Message message) throws IOException {
    int multiplier = SwimConfig.lan().gossip().retransmitMultiplier();
    for (int i = SwimMath.retransmitLimit(multiplier, members.size() + 1); i > 0; i--) {
      send(sockets.get(random.nextInt(sockets.size())), message);
    }
  }

  private void send(DatagramChannel from, Message message) throws IOException {
    from.send(ByteBuffer.wrap(packets.encode(List.of(message), false)), agent);
  }

  /** Performs a push/pull with the agent and returns the number of live members in its reply. */
  long pushPull() throws IOException, WireFormatException {
    try (Socket socket = new Socket(agent.getAddress(), agent.getPort())) {
      socket.getOutputStream().write(streams.encode(state(), true));
      if (!(read(socket, false) instanceof PushPull reply)) {
        throw new IOException("the agent did not answer a push/pull");
      }
      pushPulls++;
      return reply.nodes().stream().filter(node -> node.state().isUp()).count();
    }
  }

  /** Builds a push/pull state that differs from the agent's, forcing it to merge every member. */
  private PushPull state() {
    Map<String, Long> lTimes = new LinkedHashMap<>();
    members.forEach(member -> lTimes.put(member.name(), 1L));
    return new PushPull(
        false, members, SerfCodec.encode(new SerfState(2, lTimes, List.of(), 1, List.of(), 1)));
  }

  /** Responds to the agent's messages until {@link System#nanoTime} reaches the deadline. */
  void serveUntil(long deadlineNanos) throws IOException, WireFormatException {
    do {
      selector.select(Math.max(1, (deadlineNanos - System.nanoTime()) / 1_000_000));
      for (SelectionKey key : selector.selectedKeys()) {
        if (key.channel() instanceof DatagramChannel socket) {
          onPacket(socket);
        } else {
          onStream((ServerSocketChannel) key.channel());
        }
      }
      selector.selectedKeys().clear();
    } while (System.nanoTime() - deadlineNanos < 0);
  }

  private void onPacket(DatagramChannel socket) throws IOException, WireFormatException {
    socket.receive(buffer.clear());
    packetsReceived++;
    for (Message part :
        packets.decode(Arrays.copyOf(buffer.array(), buffer.position()), System.err::println)) {
      if (part instanceof Ping ping && isCurrent(ping.node())) {
        send(socket, new Ack(ping.seqNo(), COORDINATE));
      } else if (part instanceof Suspect suspect) {
        refute(suspect);
      } else if (part instanceof Message.UserMessage user) {
        onUserMessage(user.body());
      }
    }
  }

  private boolean isCurrent(String name) {
    return members.stream().anyMatch(member -> member.name().equals(name));
  }

  /**
   * Refutes a suspicion. On a busy machine, handling a push/pull can delay an ack long enough for
   * the agent to suspect a peer.
   */
  private void refute(Suspect suspect) throws IOException {
    for (int i = 0; i < members.size(); i++) {
      PushPullNode old = members.get(i);
      if (old.name().equals(suspect.node()) && old.incarnation() == suspect.incarnation()) {
        announce(i, member(old.name(), old.address(), old.incarnation() + 1));
      }
    }
  }

  private void announce(int index, PushPullNode member) throws IOException {
    members.set(index, member);
    broadcast(
        new Alive(member.incarnation(), member.name(), member.address(), META, Versions.SERF));
  }

  private void onStream(ServerSocketChannel listener) throws IOException, WireFormatException {
    try (Socket socket = listener.accept().socket()) {
      Message request = socket.getInetAddress().isLoopbackAddress() ? read(socket, true) : null;
      if (request instanceof Ping ping && isCurrent(ping.node())) {
        socket.getOutputStream().write(streams.encode(new Ack(ping.seqNo(), Bytes.EMPTY), false));
      } else if (request instanceof PushPull) {
        socket.getOutputStream().write(streams.encode(state(), false));
        pushPulls++;
      } else if (request instanceof Message.UserMessage user) {
        Bytes page = onUserMessage(user.body());
        if (!page.isEmpty()) {
          socket.getOutputStream().write(streams.encode(new Message.UserMessage(page), false));
        }
      }
    }
  }

  private @Nullable Message read(Socket socket, boolean fromOpener)
      throws IOException, WireFormatException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    StreamDecoder decoder = streams.decoder(fromOpener);
    Message message = null;
    for (int count;
        message == null && (count = socket.getInputStream().read(buffer.array())) > 0; ) {
      message = decoder.feed(Arrays.copyOf(buffer.array(), count));
    }
    return message;
  }

  @Override
  public void close() throws IOException {
    for (SelectionKey key : selector.keys()) {
      key.channel().close();
    }
    selector.close();
  }
}
