package io.paceline.sidecar.e2e;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.wire.Keyring;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.gossip.internal.wire.WireOptions;
import io.paceline.sidecar.cli.PacelineCommand;
import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Overloads every input of an agent at once, with its heap limited to 128 MiB. */
@Extended
final class HeapLimitsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** 6 kB on the wire, 160 kB in memory. */
  private static final List<String> TAGS = Collections.nCopies(3_000, "a");

  @TempDir Path directory;

  private final List<AutoCloseable> held = new ArrayList<>();
  private RunningAgent agent;
  private String keyring;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable one : held) {
      one.close();
    }
  }

  @Test
  @Promise("L8")
  void an_agent_at_all_its_memory_limits_rejects_more_input_and_still_responds() throws Exception {
    register("web", List.of());

    fillRegistrations();
    fillReplicas();
    fillCaches();
    fillMembers();
    fillResponses();
    fillConnections();

    assertThat(DnsClient.UDP.answer(agent, "web.service.consul", Type.A)).hasSize(1);
    HttpExchange health = get("/v1/health/service/web");
    assertThat(health.content().getAsJsonArray()).hasSize(1);
    assertThat(get("/v1/health/service/absent").status()).as("not current").isEqualTo(500);
    assertThat(agent.log()).doesNotContain("OutOfMemory", "out of memory");
  }

  @BeforeEach
  void startAgent() throws IOException {
    Path key = directory.resolve("keyring");
    assertThat(PacelineCommand.run(List.of("keygen", "--file", key.toString()))).isZero();
    keyring = Files.readString(key);
    agent =
        RunningAgent.start(
            PacelineJar.byJava(PacelineJar.path(), "-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
            directory,
            "agent",
            "--key-file=" + key);
    held.add(agent);
    agent.awaitReady();
  }

  private void fillRegistrations() throws IOException {
    int accepted = 0;
    while (register("local-" + accepted, TAGS).status() == 200) {
      accepted++;
    }
    awaitLog("bytes of memory");
    assertThat(accepted).isBetween(10, 100);
  }

  /**
   * Fills the replica memory budget. This takes several peers, because each may use at most half of
   * the space left by the others.
   */
  private void fillReplicas() throws IOException {
    for (int owner = 0; owner < 5; owner++) {
      String name = "owner-" + owner;
      DefaultGossipNode peer = start(GossipConfig.local(name).key(keyring).join(agent.gossip()));
      offer(peer, 90);
      await()
          .atMost(TIMEOUT)
          .until(() -> get("/v1/catalog/nodes").content().toString().contains(name));
    }
    awaitLog("catalog limit reached");
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                get("/v1/paceline/overview").content().toString().contains("heap share REPLICAS"));
  }

  /**
   * Fills the caches. Each distinct HTTP query stores an index, and each distinct DNS name caches a
   * response.
   */
  private void fillCaches() throws IOException {
    String padding = "x".repeat(7_000);
    for (int i = 0; i < 400; i++) {
      get("/v1/health/service/web?tag=" + padding + i);
    }
    try (DatagramSocket socket = new DatagramSocket()) {
      for (int i = 0; i < 20_000; i++) {
        byte[] query = query("t" + i + ".web.service.consul.");
        socket.send(new DatagramPacket(query, query.length, address(dnsAddress())));
        // Wait for one response to let the agent catch up on the earlier datagrams.
        if (i % 200 == 0) {
          DnsClient.UDP.query(agent, "web.service.consul", Type.A);
        }
      }
    }
  }

  /** Announces members whose tags are 30 times larger in memory than on the wire. */
  private void fillMembers() throws IOException {
    byte[] key = Base64.getDecoder().decode(keyring.replaceAll("[\\[\\]\"\\s]", ""));
    PacketCodec codec =
        new PacketCodec(WireOptions.plain().withKeyring(Keyring.of(List.of(Bytes.wrap(key)))));
    try (DatagramSocket socket = new DatagramSocket()) {
      PeerAddress here = new PeerAddress(InetAddress.getLoopbackAddress(), socket.getLocalPort());
      socket.setSoTimeout(5);
      for (int i = 0; i < 20_000 && !(i % 100 == 0 && hasLogged("member limit reached")); i++) {
        Map<String, String> tags = new HashMap<>();
        for (int tag = 0; tag < 95; tag++) {
          tags.put(Integer.toString(tag), tag == 0 ? Integer.toString(i) : "v");
        }
        Alive alive = new Alive(1, "m" + i, here, SerfCodec.encodeTags(tags), Versions.SERF);
        byte[] packet = codec.encode(List.of(alive), false);
        socket.send(new DatagramPacket(packet, packet.length, address(agent.gossip())));
        ackPings(socket, codec);
      }
    }
    awaitLog("member limit reached");
  }

  /**
   * Acks pings until the agent stops sending them. The agent only admits an announced member after
   * an ack.
   */
  private static void ackPings(DatagramSocket socket, PacketCodec codec) throws IOException {
    byte[] buffer = new byte[65_536];
    while (true) {
      DatagramPacket received = new DatagramPacket(buffer, buffer.length);
      try {
        socket.receive(received);
        for (var message : codec.decode(Arrays.copyOf(buffer, received.getLength()), bad -> {})) {
          if (message instanceof Ping ping) {
            byte[] ack = codec.encode(List.of(new Ack(ping.seqNo(), Bytes.EMPTY)), false);
            socket.send(new DatagramPacket(ack, ack.length, received.getSocketAddress()));
          }
        }
      } catch (SocketTimeoutException e) {
        return;
      } catch (WireFormatException e) {
        throw new AssertionError(e);
      }
    }
  }

  /**
   * Requests six responses of about 1 MB per connection and never reads them. This overflows the
   * socket buffer, which holds up to 4 MiB.
   */
  private void fillResponses() throws IOException {
    String path = "/v1/agent/services?pretty";
    String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    for (int i = 0; i < 6; i++) {
      stall(agent.http(), request.repeat(6).getBytes(US_ASCII));
    }
    await()
        .atMost(TIMEOUT)
        .until(() -> get(path).status() == 200 && hasLogged("its response is not read"));
  }

  /** Leaves requests unfinished and responses unread. */
  private void fillConnections() throws IOException {
    byte[] query = query("web.service.consul.");
    ByteBuffer queries = ByteBuffer.allocate(60_000);
    while (queries.remaining() >= query.length + 2) {
      queries.putShort((short) query.length).put(query);
    }
    String head = "PUT /v1/agent/service/register HTTP/1.1\r\nHost: localhost\r\n";
    String body = head + "Content-Length: 1000000\r\n\r\n" + "x".repeat(900_000);
    byte[] sealed = ByteBuffer.allocate(1_000_000).put((byte) 10).putInt(2_000_000).array();
    for (int i = 0; i < 12; i++) {
      stall(agent.gossip(), sealed);
      stall(agent.http(), body.getBytes(US_ASCII));
    }
    for (int i = 0; i < 100; i++) {
      stall(dnsAddress(), queries.array());
      stall(agent.http(), (head + "Padding: " + "x".repeat(15_000)).getBytes(US_ASCII));
    }
    awaitLog("stream closed: too little memory");
    awaitLog("connection closed: too little memory");
  }

  private void stall(String server, byte[] bytes) throws IOException {
    Socket socket = new Socket();
    held.add(socket);
    socket.setReceiveBufferSize(1_024);
    socket.connect(address(server));
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      socket.close(); // the agent rejected the connection
    }
  }

  private DefaultGossipNode start(GossipConfig.Builder config) throws IOException {

    DefaultGossipNode node = DefaultGossipNode.bind(config.bind("127.0.0.1", 0).build());
    node.startGossip();
    held.add(node::abort);
    return node;
  }

  private static void offer(DefaultGossipNode node, int services) {
    for (int i = 0; i < services; i++) {
      List<String> tags = new ArrayList<>(TAGS);
      // Make each list unique, because equal lists are deduplicated.
      tags.set(0, node.name() + i);
      node.registry()
          .registerAsync(ServiceInstance.builder(node.name() + i).port(0).tags(tags).build())
          .join();
    }
  }

  private HttpExchange register(String service, List<String> tags) throws IOException {
    List<String> quoted = tags.stream().map(tag -> '"' + tag + '"').toList();
    String body = "{\"Name\": \"%s\", \"Tags\": %s}".formatted(service, quoted);
    return HttpExchange.ask(agent.http(), "PUT /v1/agent/service/register", body);
  }

  private HttpExchange get(String path) throws IOException {
    return HttpExchange.ask(agent.http(), "GET " + path, "");
  }

  private static byte[] query(String name) {
    Record question = Record.newRecord(Name.fromConstantString(name), Type.SRV, DClass.IN);
    return Message.newQuery(question).toWire();
  }

  private boolean hasLogged(String text) {
    return agent.log().contains(text);
  }

  private void awaitLog(String text) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(agent.log()).contains(text));
  }

  private String dnsAddress() {
    return String.join(":", agent.dns());
  }

  private static InetSocketAddress address(String text) {
    int colon = text.lastIndexOf(':');
    return new InetSocketAddress(
        text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }
}
