package io.paceline.gossip.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.wire.HostileCorpus;
import io.paceline.gossip.internal.wire.Keyring;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.StreamCodec;
import io.paceline.gossip.internal.wire.WireOptions;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import io.paceline.testing.Randomized;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Attacks a node on real sockets. After each attack the node must answer a ping, and must not have
 * leaked any resources.
 */
final class HostileTrafficTest {
  private static final Duration SHORT = Duration.ofMillis(500);
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int MEBIBYTE = 1 << 20;

  private final List<AutoCloseable> opened = new ArrayList<>();

  private RunningEngine node(WireOptions wire, Duration streamTimeout) throws IOException {
    return remember(new RunningEngine(wire, streamTimeout));
  }

  private <T extends AutoCloseable> T remember(T closeable) {
    opened.add(closeable);
    return closeable;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  // ---- arbitrary input ----

  @Randomized(budgetSeconds = 10)
  @Promise("L1")
  void a_node_survives_every_corrupt_packet_and_stream_and_leaks_no_buffer(long seed)
      throws IOException {
    HostileCorpus corpus = new HostileCorpus(seed, 2);
    try (BufferLeaks leaks = new BufferLeaks()) {
      RunningEngine node = node(WireOptions.plain(), SHORT);
      for (byte[] packet : corpus.packets()) {
        node.send(packet);
        node.assertAnswers();
      }
      for (byte[] stream : corpus.streams()) {
        throwAt(node, stream);
        node.assertAnswers();
      }
      node.assertBackToWhereItWas();
      assertThat(node.driver.faults()).noneSatisfy((kind, n) -> assertThat(kind).contains("bug"));
      node.close();
      assertThat(leaks.found()).isEmpty();
    }
  }

  @Test
  void a_leaked_buffer_is_found() {
    try (BufferLeaks leaks = new BufferLeaks()) {
      leak();
      await().until(() -> !leaks.found().isEmpty());
    }
  }

  @SuppressWarnings("unused") // intentionally unused
  private static void leak() {
    ByteBuf lost = PooledByteBufAllocator.DEFAULT.directBuffer(16);
  }

  private static void throwAt(RunningEngine node, byte[] stream) throws IOException {
    try (Socket socket = node.connect()) {
      socket.getOutputStream().write(stream);
    } catch (SocketException refused) {
      // the node may close before all bytes are written
    }
  }

  // ---- streams ----

  @Test
  @Promise("L5")
  @Interop // waits 4 s for the stream timeout
  void slow_clients_are_closed_at_the_timeout() throws IOException {
    RunningEngine node = node(WireOptions.plain(), SHORT);
    List<Socket> slow = connect(node, 40);
    byte[] header = promiseOfUserMessage(MEBIBYTE);
    for (Socket socket : slow) {
      socket.getOutputStream().write(header);
    }
    await().until(() -> slow.stream().noneMatch(this::takesAByte));
    node.awaitFault("stream closed: its message took too long");
    node.assertAnswers();
    node.assertBackToWhereItWas();
  }

  private boolean takesAByte(Socket socket) {
    try {
      socket.getOutputStream().write(0);
      return true;
    } catch (IOException closed) {
      return false;
    }
  }

  @Test
  void idle_and_disconnected_clients_leak_nothing() throws IOException {
    RunningEngine node = node(WireOptions.plain(), SHORT);
    connect(node, 50);
    for (Socket socket : connect(node, 50)) {
      socket.setSoLinger(true, 0); // a reset instead of a graceful close
      socket.getOutputStream().write(promiseOfUserMessage(MEBIBYTE));
      socket.close();
    }
    node.assertAnswers();
    node.assertBackToWhereItWas();
  }

  @Test
  @Promise("L5")
  void of_500_connections_128_are_kept_and_the_others_rejected() throws IOException {
    RunningEngine node = node(WireOptions.plain(), LONG);
    List<Socket> crowd = new ArrayList<>();
    // Each begins a message, because a silent connection would give up its slot after 2 s.
    while (crowd.size() < 500) {
      Socket socket = remember(node.connect());
      socket.getOutputStream().write(promiseOfUserMessage(1));
      crowd.add(socket);
    }
    await().until(() -> node.faults("stream refused: too many at once") >= 372);
    assertThat(node.driver.peerStreams()).isEqualTo(128);
    node.assertAnswers();
    for (Socket socket : crowd) {
      socket.close();
    }
    node.assertBackToWhereItWas();
    throwAt(node, new StreamCodec(WireOptions.plain()).encode(ping(), true));
    node.assertAnswers();
  }

  @Test
  @Promise("L5")
  void a_client_that_never_reads_the_response_is_closed() throws IOException {
    RunningEngine node = node(WireOptions.plain(), SHORT);
    byte[] state =
        new StreamCodec(WireOptions.plain())
            .encode(new PushPull(true, List.of(), Bytes.EMPTY), true);
    for (Socket socket : connect(node, 20)) {
      socket.getOutputStream().write(state);
    }
    node.assertAnswers();
    node.assertBackToWhereItWas();
  }

  /**
   * The inputs claim to hold a 4 GiB encrypted block, string, map or array, or a push/pull with
   * 2^31 members.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0affffffff",
        "00dbffffffff",
        "00dfffffffff",
        "0081a44e6f6465dbffffffff",
        "0981a3427566c6ffffffff",
        "0683a44a6f696ec3a54e6f646573ce7fffffffac55736572537461746554656e00",
        "0881aa557365724d73674c656ece7fffffff"
      })
  @Interop // waits for several stream timeouts
  void a_large_announced_length_allocates_no_memory(String hex) throws IOException {
    for (WireOptions wire : List.of(WireOptions.plain(), keyed())) {
      RunningEngine node = node(wire, SHORT);
      for (Socket socket : connect(node, 100)) {
        takes(socket, HexFormat.of().parseHex(hex));
      }
      node.assertAnswers();
      assertThat(node.driver.streamBytes()).isLessThan(64 << 10);
      node.assertBackToWhereItWas();
    }
  }

  private static void takes(Socket socket, byte[] bytes) throws IOException {
    try {
      socket.getOutputStream().write(bytes);
    } catch (SocketException closed) {
      // The node rejected the stream before all bytes were written.
    }
  }

  // ---- decompression bombs ----

  @Test
  @Interop // decompresses 120 MiB
  void a_stream_that_decompresses_beyond_the_limit_is_rejected() throws IOException {
    RunningEngine node = node(WireOptions.plain(), LONG);
    byte[] bomb = HostileCorpus.bomb(41 * MEBIBYTE);
    assertThat(bomb).hasSizeLessThan(MEBIBYTE);
    for (int i = 0; i < 3; i++) {
      throwAt(node, bomb);
    }
    await().until(() -> node.faults("malformed stream: TOO_LARGE") == 3);
    node.assertAnswers();
    node.assertBackToWhereItWas();
  }

  @Test
  @Promise("L4")
  void a_packet_of_decompression_bombs_is_rejected_at_the_cost_of_one() throws IOException {
    RunningEngine node = node(WireOptions.plain(), SHORT);
    node.send(HostileCorpus.packetOfBombs());
    node.awaitFault("malformed packet: TOO_LARGE");
    node.assertAnswers();
  }

  // ---- without the key ----

  @Test
  @Promise("G1")
  void a_packet_without_the_key_is_counted_and_dropped() throws IOException {
    RunningEngine node = node(keyed(), SHORT);
    PeerAddress nowhere = PeerAddress.of(node.driver.address());
    PacketCodec plain = new PacketCodec(WireOptions.plain());
    byte[] claim =
        plain.encode(
            List.of(ping(), new Alive(1, "x", nowhere, Bytes.EMPTY, Versions.SERF)), false);

    assertThat(node.isSilentOn(claim)).isTrue();

    node.assertAnswers(); // a client with the key still gets an ack
    assertThat(node.faults("malformed packet: UNDECRYPTABLE")).isEqualTo(1);
    node.assertBackToWhereItWas();
  }

  // ---- helpers ----

  private List<Socket> connect(RunningEngine node, int count) throws IOException {
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sockets.add(remember(node.connect()));
    }
    return sockets;
  }

  private static Ping ping() {
    return new Ping(1, "node", "", null);
  }

  /** Returns a user message header that declares the given length, without the payload. */
  private static byte[] promiseOfUserMessage(int bytes) {
    byte[] whole =
        new StreamCodec(WireOptions.plain().withCompress(false))
            .encode(new UserMessage(Bytes.wrap(new byte[bytes])), true);
    return Arrays.copyOf(whole, whole.length - bytes);
  }

  private static WireOptions keyed() {
    return WireOptions.plain().withKeyring(Keyring.of(List.of(Bytes.wrap(new byte[16]))));
  }
}
