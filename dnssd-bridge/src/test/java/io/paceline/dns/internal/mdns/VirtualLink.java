package io.paceline.dns.internal.mdns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.MdnsConfig;
import io.paceline.dns.internal.mdns.Publications.LocalNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;
import org.xbill.DNS.WireParseException;

/**
 * A simulated link that connects mDNS responders in virtual time. Their packets are decoded with
 * dnsjava.
 */
final class VirtualLink {
  static final int PACKET_BYTES = 1_452;
  static final int TOP_BIT = 0x8000;

  /**
   * A packet sent by a responder.
   *
   * @param to the unicast destination, or null for multicast
   */
  record Sent(long time, @Nullable PacketSource to, Bytes packet, Message message) {
    byte[] bytes() {
      return packet.toByteArray();
    }

    boolean isProbe() {
      return !message.getHeader().getFlag(Flags.QR);
    }

    /**
     * Formats each record in the section as {@code NAME TYPE TTL}, followed by {@code flush} if the
     * cache-flush bit is set.
     */
    List<String> section(int section) {
      return message.getSection(section).stream().map(Sent::shown).toList();
    }

    List<String> answers() {
      return section(Section.ANSWER);
    }

    private static String shown(Record record) {
      String flush = (record.getDClass() & TOP_BIT) == 0 ? "" : " flush";
      return record.getName() + " " + Type.string(record.getType()) + " " + record.getTTL() + flush;
    }
  }

  private record InFlight(long arrival, PacketSource from, Bytes bytes) {}

  private final SplittableRandom random;
  private final List<Host> hosts = new ArrayList<>();
  private final Deque<InFlight> inFlight = new ArrayDeque<>();
  private final List<Sent> sent = new ArrayList<>();
  private long now;

  VirtualLink(long seed) {
    random = new SplittableRandom(seed);
  }

  /** A host whose responder publishes the {@code web} service for node {@code n1}. */
  final class Host implements MdnsOutbox {
    final MdnsResponder responder = new MdnsResponder(this, random.split());
    final Set<Bytes> hostAddresses = new HashSet<>();
    private final LocalNode node;
    private final List<LinkAddress> addresses;

    private Host(String hostName, List<LinkAddress> addresses) {
      this.node =
          new LocalNode(
              "n1", name(hostName + ".local."), addresses.stream().map(LinkAddress::ip).toList());
      this.addresses = addresses;
      addresses.forEach(address -> hostAddresses.add(address.ip().bytes()));
    }

    void publish(ServiceInstance... instances) {
      MdnsConfig config =
          MdnsConfig.builder()
              .links(List.of(addresses.get(0).address()))
              .publish(List.of("web"))
              .build();
      var catalog = Catalogs.of(instances);
      Publications wanted = new Publications(config, node, addresses, catalog);
      responder.publish(now, wanted.all(), hostAddresses);
    }

    List<String> names() {
      return responder.established().values().stream().map(Publication::firstLabel).toList();
    }

    @Override
    public int maxPacketBytes() {
      return PACKET_BYTES;
    }

    @Override
    public void multicast(byte[] packet) {
      unicast(null, packet);
      inFlight.add(
          new InFlight(
              now + 1,
              source(addresses.get(0).address().getHostAddress(), 5353),
              Bytes.wrap(packet)));
    }

    @Override
    public void unicast(@Nullable PacketSource to, byte[] packet) {
      assertThat(packet.length).isLessThanOrEqualTo(PACKET_BYTES);
      try {
        sent.add(new Sent(now, to, Bytes.wrap(packet), new Message(packet)));
      } catch (IOException e) {
        throw new AssertionError("sent a malformed packet", e);
      }
    }
  }

  Host add(String hostName, String... addresses) {
    Host host =
        new Host(hostName, Stream.of(addresses).map(a -> new LinkAddress(ip(a), 24)).toList());
    hosts.add(host);
    return host;
  }

  long now() {
    return now;
  }

  void receive(PacketSource from, Message message) {
    assertThat(receive(from, message.toWire())).isTrue();
  }

  /** Delivers a packet to all responders. Returns false if the packet is malformed. */
  boolean receive(PacketSource from, byte[] packet) {
    try {
      MdnsMessage message = MdnsMessage.parse(packet);
      hosts.forEach(host -> host.responder.onMessage(now, from, message));
      return true;
    } catch (WireParseException e) {
      return false;
    }
  }

  /**
   * Advances the clock and returns the packets sent since the last call. Multicast packets also
   * loop back to their sender.
   */
  List<Sent> run(long millis) {
    long end = now + millis;
    for (long next = nextEvent(); next <= end; next = nextEvent()) {
      now = next;
      while (!inFlight.isEmpty() && inFlight.getFirst().arrival <= now) {
        InFlight packet = inFlight.removeFirst();
        assertThat(receive(packet.from, packet.bytes.toByteArray())).isTrue();
      }
      hosts.forEach(host -> host.responder.onDeadline(now));
    }
    now = end;
    List<Sent> packets = List.copyOf(sent);
    sent.clear();
    return packets;
  }

  private long nextEvent() {
    long next = inFlight.isEmpty() ? MdnsResponder.NEVER : inFlight.getFirst().arrival;
    return hosts.stream().mapToLong(host -> host.responder.nextDeadline()).reduce(next, Math::min);
  }

  static InstanceBuilder web(String name) {
    return InstanceBuilder.of("web").id(name).node("n1").port(80).meta(Map.of("dnssd-name", name));
  }

  static PacketSource source(String address, int port) {
    return new PacketSource(new InetSocketAddress(ip(address), port), ip("10.9.0.1"), false);
  }

  static InetAddress ip(String literal) {
    return NetUtil.createInetAddressFromIpAddressString(literal);
  }

  static Name name(String text) {
    return Name.fromConstantString(text);
  }

  /** Parses a record of the form {@code NAME TYPE TTL DATA}. */
  static Record record(String text) {
    String[] parts = text.split(" ", 4);
    try {
      return Record.fromString(
          name(parts[0]),
          Type.value(parts[1]),
          DClass.IN,
          Long.parseLong(parts[2]),
          parts[3],
          Name.root);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Builds a query from questions of the form {@code NAME TYPE [QU]}. */
  static Message query(String... questions) {
    Message query = new Message(0);
    for (String question : questions) {
      String[] parts = question.split(" ", 3);
      int dclass = parts.length == 3 ? DClass.IN | TOP_BIT : DClass.IN;
      query.addRecord(
          Record.newRecord(name(parts[0]), Type.value(parts[1]), dclass), Section.QUESTION);
    }
    return query;
  }

  static Message response(String... records) {
    return with(flagged(query(), Flags.QR), Section.ANSWER, records);
  }

  static Message with(Message message, int section, String... records) {
    Stream.of(records).forEach(text -> message.addRecord(record(text), section));
    return message;
  }

  static Message flagged(Message message, int flag) {
    message.getHeader().setFlag(flag);
    return message;
  }
}
