package io.paceline.dns.internal.mdns;

import static io.paceline.dns.internal.mdns.VirtualLink.query;
import static io.paceline.dns.internal.mdns.VirtualLink.response;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.WireParseException;

/**
 * A hostile process that floods the link from Avahi's host. After each batch of packets, it queries
 * the peer and waits for the response so that the kernel doesn't drop any packets.
 */
final class LinkFlood {
  private static final InetSocketAddress GROUP = new InetSocketAddress("224.0.0.251", 5353);
  private static final int BATCH = 50;
  private static final int TIMEOUT_MILLIS = 10_000;

  private LinkFlood() {}

  /**
   * Prints {@code alive} if the peer kept responding throughout the flood, or {@code dead}
   * otherwise.
   *
   * @param args the flood type ({@code small-edns}, {@code malformed}, {@code announce} or {@code
   *     browse}), the packet count, and the random seed
   */
  public static void main(String[] args) throws IOException {
    int count = Integer.parseInt(args[1]);
    SplittableRandom random = new SplittableRandom(Long.parseLong(args[2]));
    try (MulticastSocket responder = open(5353);
        MulticastSocket resolver = open(0)) {
      for (int i = 1; i <= count; i++) {
        send(
            responder,
            switch (args[0]) {
              case "small-edns" -> smallEdns();
              case "malformed" -> malformed(random);
              case "announce" -> announcement(i);
              case "browse" -> query("_web._tcp.local. PTR").toWire();
              default -> throw new IllegalArgumentException(args[0]);
            });
        if (i % BATCH == 0 || i == count) {
          send(resolver, query(AvahiLink.PEER_HOST + ". A").toWire());
          resolver.receive(new DatagramPacket(new byte[512], 512));
        }
      }
      System.out.println("alive");
    } catch (SocketTimeoutException e) {
      System.out.println("dead");
    }
  }

  private static MulticastSocket open(int port) throws IOException {
    MulticastSocket socket = new MulticastSocket(port);
    socket.setNetworkInterface(NetworkInterface.getByName("eth0"));
    // Disable loopback to keep the flood out of the local Avahi daemon's cache.
    socket.setOption(StandardSocketOptions.IP_MULTICAST_LOOP, false);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  private static void send(MulticastSocket socket, byte[] packet) throws IOException {
    socket.send(new DatagramPacket(packet, packet.length, GROUP));
  }

  /**
   * Returns a query with an EDNS payload size of only 30 bytes. This query shuts down the JmDNS
   * responder.
   */
  private static byte[] smallEdns() {
    Message query = query("_web._tcp.local. PTR", AvahiLink.PEER_HOST + ". A");
    query.addRecord(new OPTRecord(30, 0, 0), Section.ADDITIONAL);
    return query.toWire();
  }

  private static byte[] malformed(RandomGenerator random) {
    byte[] valid = random.nextBoolean() ? announcement(0) : query("_web._tcp.local. PTR").toWire();
    while (true) {
      byte[] packet = corrupted(valid, random);
      try {
        MdnsMessage.parse(packet);
      } catch (WireParseException e) {
        return packet;
      }
    }
  }

  /**
   * Returns a copy with up to three bytes replaced by random values or compression pointer markers.
   * The copy may also be truncated.
   */
  static byte[] corrupted(byte[] valid, RandomGenerator random) {
    byte[] packet = valid.clone();
    for (int changes = random.nextInt(4); changes > 0; changes--) {
      packet[random.nextInt(packet.length)] =
          (byte) (random.nextInt(4) == 0 ? 0xc0 : random.nextInt());
    }
    return random.nextInt(8) > 0 ? packet : Arrays.copyOf(packet, random.nextInt(packet.length));
  }

  private static byte[] announcement(int number) {
    String name = "foreign-" + number + "._other._tcp.local.";
    return response(name + " SRV 4500 0 0 80 foreign.local.", name + " TXT 4500 " + "x".repeat(200))
        .toWire();
  }
}
