package io.paceline.dns.internal.mdns;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.dns.internal.mdns.MdnsMessage.Entry;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;
import org.xbill.DNS.WireParseException;

/**
 * A one-shot query for instances published by {@link LinkMembers} (RFC 6762 section 5.1).
 * Responders answer immediately by unicast, so the results never include cached records for a
 * member that has exited.
 */
final class MemberQuery {
  /** How many times to send the query, in case multicast packets are lost. */
  private static final int ATTEMPTS = 3;

  private static final long ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  /**
   * The maximum number of responses to read. This exceeds the node's own limit, so that the node
   * hits that limit first and reports it.
   */
  private static final int MAX_MEMBERS = 2_048;

  private final InetSocketAddress self;
  private final List<LinkAddress> subnets;
  private final Set<HostAndPort> found = new LinkedHashSet<>();

  MemberQuery(InetSocketAddress self, List<LinkAddress> subnets) {
    this.self = self;
    this.subnets = subnets;
    found.add(HostAndPort.of(self.getAddress().getHostAddress(), self.getPort()));
  }

  /** Sends the query and blocks for half a second to collect responses. */
  List<HostAndPort> run() throws IOException {
    NetworkInterface device = NetworkInterface.getByInetAddress(self.getAddress());
    if (device == null) {
      throw new IOException("no interface has the address " + DisplayText.of(self.getAddress()));
    }
    InetSocketAddress group = LinkSockets.group(self.getAddress(), device.getIndex());
    byte[] query =
        Message.newQuery(Record.newRecord(LinkMembers.TYPE, Type.PTR, DClass.IN)).toWire();
    try (MulticastSocket socket =
        new MulticastSocket(new InetSocketAddress(self.getAddress(), 0))) {
      socket.setNetworkInterface(device);
      for (int i = 0; i < ATTEMPTS && !Thread.currentThread().isInterrupted(); i++) {
        socket.send(new DatagramPacket(query, query.length, group));
        receive(socket, System.nanoTime() + ATTEMPT_NANOS);
      }
    }
    return List.copyOf(found);
  }

  private void receive(MulticastSocket socket, long deadlineNanos) throws IOException {
    byte[] buffer = new byte[MdnsMessage.MAX_BYTES];
    // Keep reading past the deadline, in case responses arrived while this process was paused.
    for (int late = 0; late < MAX_MEMBERS && found.size() < MAX_MEMBERS; ) {
      long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
      late += leftMillis <= 0 ? 1 : 0;
      socket.setSoTimeout((int) Math.max(1, leftMillis));
      DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
      try {
        socket.receive(packet);
      } catch (SocketTimeoutException _) {
        return;
      }
      if (packet.getPort() == MdnsMessage.PORT && isOnLink(packet.getAddress().getAddress())) {
        onResponse(Arrays.copyOf(buffer, packet.getLength()));
      }
    }
  }

  /** Reads one member from a response, using its SRV record and the target's address. */
  private void onResponse(byte[] packet) throws IOException {
    List<LinkRecord> records;
    try {
      records = MdnsMessage.parse(packet).entries().stream().map(Entry::record).toList();
    } catch (WireParseException _) {
      return;
    }
    for (LinkRecord srv : records) {
      if (srv.type() == Type.SRV && srv.name().subdomain(LinkMembers.TYPE)) {
        for (LinkRecord address : records) {
          byte[] ip = address.data().toByteArray();
          if (address.isAddress() && address.name().equals(srv.target()) && isOnLink(ip)) {
            found.add(HostAndPort.of(InetAddress.getByAddress(ip).getHostAddress(), srv.port()));
            return;
          }
        }
      }
    }
  }

  /**
   * Returns whether an address is on this link. Used to prevent a responder from directing this
   * process to other networks.
   */
  private boolean isOnLink(byte[] ip) {
    return subnets.stream().anyMatch(subnet -> subnet.subnetContains(ip));
  }
}
