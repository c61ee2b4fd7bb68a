package io.paceline.dns;

import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.dns.internal.server.NettyTransport;
import io.paceline.dns.internal.server.NettyTransports;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import org.xbill.DNS.Type;

/**
 * Adds IP addresses while a server is listening on the wildcard address. {@link NamespaceTest} runs
 * this program in its own network namespace and checks the output. For each transport and address,
 * it prints how many queries it took to get a response from that address.
 */
final class LaterAddresses {
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final int MAX_QUERIES = 20;

  private LaterAddresses() {}

  /**
   * Queries every address, then exits.
   *
   * @param args the path of {@code ip}
   */
  public static void main(String[] args) throws Exception {
    String ip = args[0];
    run(ip, "link", "add", "one", "type", "veth", "peer", "name", "other");
    run(ip, "link", "set", "one", "up");
    var catalog = new FakeSource().node("n1", "10.0.0.1", Map.of());
    catalog.instance(InstanceBuilder.of("web").node("n1").port(80));
    int number = 0;
    for (NettyTransport transport : NettyTransports.all()) {
      number++;
      DnsConfig config = DnsConfig.builder().bind(new InetSocketAddress("::", 0)).build();
      try (UnicastServer server =
          UnicastServer.start(config, LoopbackDns.LIMITS, catalog.serviceCatalog(), transport)) {
        int port = server.address().getPort();
        for (String address : List.of("10.9.0." + number, "10.9.1." + number)) {
          run(ip, "address", "add", address + "/32", "dev", "lo");
          resolve(transport, address, port, "127.0.0.1");
        }
        run(ip, "address", "add", "10.8.0." + number + "/24", "dev", "one");
        resolve(transport, "10.8.0." + number, port, "127.0.0.1");
        run(ip, "address", "add", "fd00::" + number + "/128", "dev", "lo", "nodad");
        resolve(transport, "fd00::" + number, port, "::1");
      }
    }
  }

  /**
   * Queries an address until it responds. The client address is chosen so that the kernel's default
   * source address for the response would be wrong.
   */
  private static void resolve(NettyTransport transport, String address, int port, String client)
      throws IOException {
    // The server can answer the first query only if it can see the destination address, which
    // requires IPv4 on Linux.
    boolean first = transport.isEpoll() && client.equals("127.0.0.1");
    for (int sent = 1; sent <= MAX_QUERIES; sent++) {
      // Use a new socket for each query, because an older one may predate the route to the address.
      try (var socket = new DatagramSocket(0, InetAddress.getByName(client))) {
        socket.setSoTimeout(first ? TIMEOUT_MILLIS : TIMEOUT_MILLIS / MAX_QUERIES);
        // Only accept datagrams from this address.
        socket.connect(InetAddress.getByName(address), port);
        byte[] query = WireExchange.query("web.service.consul", Type.A);
        socket.send(new DatagramPacket(query, query.length));
        socket.receive(new DatagramPacket(new byte[512], 512));
        System.out.println((transport.isEpoll() ? "epoll " : "nio ") + address + " " + sent);
        return;
      } catch (SocketTimeoutException e) {
        // Retry.
      }
    }
    System.out.println(transport + " " + address + " never");
  }

  private static void run(String... command) throws IOException {
    String output = Output.of(List.of(command));
    if (!output.isEmpty()) {
      System.out.println(String.join(" ", command) + ": " + output);
    }
  }
}
