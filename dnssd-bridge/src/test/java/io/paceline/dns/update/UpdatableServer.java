package io.paceline.dns.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.dns.DnsServer;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.UpdateConfig;
import io.paceline.dns.config.UpdateKey;
import io.paceline.dns.query.WireExchange;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.Type;
import org.xbill.DNS.Update;

/** A gossip node with a DNS server that accepts updates, and a client for it. */
public final class UpdatableServer implements AutoCloseable {
  static final Name ZONE = WireExchange.name("dnssd.consul");
  static final String SECRET =
      Base64.getEncoder().encodeToString("s".repeat(32).getBytes(StandardCharsets.US_ASCII));

  /** For the services {@code web} and {@code api-*}. */
  static final TSIG SHOP = new TSIG(TSIG.HMAC_SHA256, "shop", SECRET);

  static final TSIG DB = new TSIG(TSIG.HMAC_SHA256, "db", SECRET);

  static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final AtomicInteger IDS = new AtomicInteger();

  final GossipNode node;
  final DnsServer dns;
  volatile List<UpdateKey> keys;

  public UpdatableServer(String name) {
    this(GossipConfig.local(name), UpdateConfig.builder());
  }

  UpdatableServer(GossipConfig.Builder gossip, UpdateConfig.Builder updates) {
    this(gossip, updates, DnsConfig.builder());
  }

  UpdatableServer(
      GossipConfig.Builder gossip, UpdateConfig.Builder updates, DnsConfig.Builder config) {
    this(gossip, updates, config, GossipNode::catalog);
  }

  UpdatableServer(
      GossipConfig.Builder gossip,
      UpdateConfig.Builder updates,
      DnsConfig.Builder config,
      Function<GossipNode, ServiceCatalog> catalog) {
    byte[] secret = Base64.getDecoder().decode(SECRET);
    keys =
        List.of(
            UpdateKey.of("shop", secret, List.of("web", "api-*")),
            UpdateKey.of("db", secret, List.of("db")));
    updates.keySource(() -> keys);
    try {
      node = GossipNode.start(gossip.bind(ANY_PORT).build());
      config.bind(ANY_PORT).eventLoops(1).node(node.name());
      dns =
          DnsServer.start(
              config.updates(updates.build()).build(), catalog.apply(node), node.registry());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Each command is {@code add|delete|present|absent NAME [TYPE [DATA]]}, relative to the zone. */
  static Update message(String commands) throws IOException {
    Update update = new Update(ZONE);
    update.getHeader().setID(IDS.incrementAndGet() & 0xffff); // an equal message would be a replay
    for (String command : commands.split("; ", -1)) {
      String[] words = command.split(" ", 4);
      Name name = Name.fromString(words[1], ZONE);
      int type = words.length > 2 ? Type.value(words[2]) : Type.ANY;
      switch (words[0] + (words.length > 3 ? " data" : "")) {
        case "add data" -> update.add(name, type, 60, words[3]);
        case "delete data" -> update.delete(name, type, words[3]);
        case "delete" -> update.delete(name, type);
        case "present data" -> update.present(name, type, words[3]);
        case "present" -> update.present(name, type);
        case "absent" -> update.absent(name, type);
        default -> throw new IllegalArgumentException(command);
      }
    }
    return update;
  }

  static byte[] signed(Message message, TSIG key) {
    key.apply(message, null);
    return message.toWire();
  }

  /** Returns the rcode. */
  String update(String commands) throws IOException {
    return Rcode.string(send(message(commands), SHOP).getRcode());
  }

  public void apply(String commands) throws IOException {
    assertThat(update(commands)).as(commands).isEqualTo("NOERROR");
  }

  /** Verifies the signature of the response. */
  Message send(Message request, TSIG key) throws IOException {
    byte[] wire = exchange(signed(request, key));
    Message response = new Message(wire);
    assertThat(key.verify(response, wire, request.getTSIG())).isEqualTo(Rcode.NOERROR);
    return response;
  }

  public Message send(byte[] request) throws IOException {
    return new Message(exchange(request));
  }

  private byte[] exchange(byte[] request) throws IOException {
    try (Socket socket = connect()) {
      write(socket, request);
      return read(socket);
    }
  }

  Socket connect() throws IOException {
    var socket = new Socket(dns.address().getAddress(), dns.address().getPort());
    socket.setSoTimeout(60_000);
    return socket;
  }

  static void write(Socket socket, byte[] message) throws IOException {
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(2 + message.length)
                .putChar((char) message.length)
                .put(message)
                .array());
  }

  static byte[] read(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    return in.readNBytes(in.readUnsignedShort());
  }

  /** The data of the records at a name, which is relative to the zone. */
  List<String> query(String name, int type) throws IOException {
    return send(WireExchange.query(Name.fromString(name, ZONE).toString(), type))
        .getSection(Section.ANSWER)
        .stream()
        .map(Record::rdataToString)
        .toList();
  }

  List<ServiceInstance> registrations() {
    return node.registry().registrations();
  }

  @Override
  public void close() {
    dns.close();
    node.abort();
  }
}
