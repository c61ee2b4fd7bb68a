package io.paceline.dns;

import static io.paceline.dns.LoopbackDns.TIMEOUT_MILLIS;
import static io.paceline.dns.LoopbackDns.config;
import static io.paceline.dns.LoopbackDns.connect;
import static io.paceline.dns.LoopbackDns.readEnd;
import static io.paceline.dns.LoopbackDns.receive;
import static io.paceline.dns.LoopbackDns.send;
import static io.paceline.dns.LoopbackDns.start;
import static io.paceline.dns.LoopbackDns.udp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.dns.internal.server.EachTransport;
import io.paceline.dns.internal.server.NettyTransport;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests the server on real loopback sockets, with each available transport. */
class DnsServerTest {
  private static final String ALL_TRANSPORTS =
      "io.paceline.dns.internal.server.NettyTransport#available";

  @EachTransport
  void answers_by_udp_and_tcp_on_the_same_port(NettyTransport transport) throws IOException {
    assertAnswersByUdpAndTcp("127.0.0.1", transport);
  }

  @Interop
  @ParameterizedTest
  @MethodSource(ALL_TRANSPORTS)
  void answers_over_ipv6(NettyTransport transport) throws IOException {
    assertAnswersByUdpAndTcp("::1", transport);
  }

  private static void assertAnswersByUdpAndTcp(String address, NettyTransport transport)
      throws IOException {
    DnsConfig config = config(address).bind(new InetSocketAddress(address, Ports.free())).build();
    try (UnicastServer server =
        UnicastServer.start(
            config, LoopbackDns.LIMITS, ConsulVectorCatalog.load().serviceCatalog(), transport)) {
      byte[] query = WireExchange.query("_web._tcp.service.consul", Type.SRV);
      assertThat(udp(server, query).getSection(Section.ANSWER)).hasSize(3);
      assertThat(udp(server, query).getSection(Section.ADDITIONAL)).hasSize(3);
      try (Socket socket = connect(server)) {
        send(socket, query);
        assertThat(receive(socket).getSection(Section.ANSWER)).hasSize(3);
      }
    }
  }

  @Interop // needs IPv6
  @ParameterizedTest
  @MethodSource(ALL_TRANSPORTS)
  void response_by_udp_is_as_large_as_the_client_accepts_over_loopback(NettyTransport transport)
      throws IOException {
    FakeSource catalog = new FakeSource().node("n1", "10.0.0.1", Map.of());
    for (int i = 0; i < 90; i++) {
      catalog.instance(
          InstanceBuilder.of("web").node("n1").id("i" + i).address("10.0.1." + i).port(i));
    }
    for (String address : List.of("127.0.0.1", "::1")) {
      try (UnicastServer server =
          UnicastServer.start(
              config(address).build(), LoopbackDns.LIMITS, catalog.serviceCatalog(), transport)) {
        Message whole = udp(server, WireExchange.query("web.service.consul", Type.SRV, 65_535));
        assertThat(whole.getSection(Section.ANSWER)).hasSize(90);
        assertThat(whole.getSection(Section.ADDITIONAL)).hasSize(91);
      }
    }
  }

  /** Sends more queries than one system call can read, interleaved from IPv4 and IPv6 clients. */
  @Interop
  @ParameterizedTest
  @MethodSource(ALL_TRANSPORTS)
  void each_of_many_clients_gets_the_responses_to_its_own_queries(NettyTransport transport)
      throws IOException {
    int queries = 100;
    List<DatagramSocket> clients = new ArrayList<>();
    DnsConfig config = config("::").bind(new InetSocketAddress("::", Ports.free())).build();
    try (UnicastServer server =
        UnicastServer.start(
            config, LoopbackDns.LIMITS, ConsulVectorCatalog.load().serviceCatalog(), transport)) {
      for (int c = 0; c < 4; c++) {
        DatagramSocket client = new DatagramSocket();
        clients.add(client);
        client.setSoTimeout(TIMEOUT_MILLIS);
        client.connect(
            new InetSocketAddress(c % 2 == 0 ? "127.0.0.1" : "::1", server.address().getPort()));
      }
      for (int id = 0; id < queries * clients.size(); id++) {
        byte[] query = RawQuery.of("web.service.consul", Type.A).id(id).build();
        clients.get(id % clients.size()).send(new DatagramPacket(query, query.length));
      }
      for (int c = 0; c < clients.size(); c++) {
        Set<Integer> ids = new HashSet<>();
        for (int i = 0; i < queries; i++) {
          DatagramPacket response = new DatagramPacket(new byte[512], 512);
          clients.get(c).receive(response);
          Message message = new Message(Arrays.copyOf(response.getData(), response.getLength()));
          assertThat(message.getSection(Section.ANSWER)).hasSize(3);
          ids.add(message.getHeader().getID());
        }
        int first = c;
        assertThat(ids).hasSize(queries).allMatch(id -> id % clients.size() == first);
      }
    } finally {
      clients.forEach(DatagramSocket::close);
    }
  }

  @EachTransport
  void port_in_use_is_an_error_that_names_the_address(NettyTransport transport) throws IOException {
    try (UnicastServer first = start(transport)) {
      DnsConfig same = DnsConfig.builder().bind(first.address()).build();
      assertThatThrownBy(
              () ->
                  UnicastServer.start(
                      same, LoopbackDns.LIMITS, new FakeSource().serviceCatalog(), transport))
          .isInstanceOf(BindException.class)
          .hasMessageContaining("DNS on 127.0.0.1:" + first.address().getPort());
    }
  }

  /**
   * dig sets both reuse options. If it were assigned the server's port, it would receive its own
   * query.
   */
  @Interop // these options behave differently on other systems
  @ParameterizedTest
  @MethodSource(ALL_TRANSPORTS)
  void ephemeral_port_is_not_shared_with_a_client(NettyTransport transport) throws IOException {
    try (UnicastServer server = start(transport);
        DatagramSocket client = new DatagramSocket(null)) {
      client.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      client.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      assertThatThrownBy(() -> client.bind(server.address())).isInstanceOf(BindException.class);
    }
  }

  @EachTransport
  void close_leaves_no_thread_and_frees_the_port(NettyTransport transport) throws IOException {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
    DnsConfig config = config("127.0.0.1").bind(address).build();
    UnicastServer server =
        UnicastServer.start(
            config, LoopbackDns.LIMITS, ConsulVectorCatalog.load().serviceCatalog(), transport);
    try (Socket open = connect(server)) {
      udp(server, WireExchange.query("web.service.consul", Type.A));
      server.close();
      server.close();
      assertThat(Thread.getAllStackTraces().keySet())
          .noneMatch(thread -> thread.getName().startsWith("paceline-dns"));
      assertThat(readEnd(open)).isTrue();
    }
    DnsConfig again = DnsConfig.builder().bind(address).build();
    UnicastServer.start(again, LoopbackDns.LIMITS, new FakeSource().serviceCatalog(), transport)
        .close();
  }

  @EachTransport
  void two_servers_of_one_process_share_nothing(NettyTransport transport) throws IOException {
    byte[] query = WireExchange.query("web.service.consul", Type.A);
    try (UnicastServer full = start(transport)) {
      try (UnicastServer empty =
          UnicastServer.start(config("127.0.0.1").build(), new FakeSource().serviceCatalog())) {
        assertThat(udp(empty, query).getRcode()).isEqualTo(Rcode.NXDOMAIN);
      }
      assertThat(udp(full, query).getRcode()).isEqualTo(Rcode.NOERROR);
    }
  }

  /**
   * The client is on 127.0.0.1, so by default the kernel would pick that as the response's source
   * address.
   */
  @Interop
  @ParameterizedTest
  @MethodSource(ALL_TRANSPORTS)
  void response_leaves_from_the_address_that_received_the_query(NettyTransport transport)
      throws IOException {
    List<InetAddress> destinations = new ArrayList<>(List.of(addressBesideLoopback()));
    // Other transports only serve addresses that are assigned to an interface.
    if (transport.isEpoll()) {
      destinations.add(InetAddress.getByName("127.0.0.53"));
      destinations.add(InetAddress.getByName("127.1.2.3"));
    }
    destinations.add(InetAddress.getLoopbackAddress());
    byte[] query = WireExchange.query("web.service.consul", Type.A);
    try (UnicastServer server =
        UnicastServer.start(
            config("0.0.0.0").build(),
            LoopbackDns.LIMITS,
            ConsulVectorCatalog.load().serviceCatalog(),
            transport)) {
      for (InetAddress each : destinations) {
        try (var client = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
          client.setSoTimeout(TIMEOUT_MILLIS);
          // Only accept datagrams from this address.
          client.connect(each, server.address().getPort());
          for (int i = 0; i < 3; i++) {
            client.send(new DatagramPacket(query, query.length));
            client.receive(new DatagramPacket(new byte[512], 512));
          }
        }
      }
    }
  }

  private static InetAddress addressBesideLoopback() throws IOException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(a -> a instanceof Inet4Address && !a.isLoopbackAddress())
        .findFirst()
        .orElseThrow(() -> new AssertionError("this host has no IPv4 address beside loopback"));
  }

  @Test
  void a_bare_port_is_bound_on_loopback() throws IOException {
    try (DnsServer server =
        DnsServer.start(
            DnsConfig.builder().bind("0").build(), ConsulVectorCatalog.load().serviceCatalog())) {
      assertThat(server.address().getAddress().isLoopbackAddress()).isTrue();
    }
  }

  @Test
  void settings_shape_the_responses() throws IOException {
    DnsConfig config =
        DnsConfig.builder()
            .bind("127.0.0.1:0")
            .domain("corp")
            .alternativeDomains(List.of("consul", "svc.example"))
            .reverseZones(List.of("10.in-addr.arpa"))
            .node("n1")
            .nodeTtl(Duration.ofSeconds(5))
            .serviceTtls(Map.of("W*", Duration.ofSeconds(6)))
            .negativeTtl(Duration.ofSeconds(7))
            .recordLimit(2)
            .build();
    try (DnsServer server = DnsServer.start(config, ConsulVectorCatalog.load().serviceCatalog())) {
      assertThat(ttls(server, "ns.corp", Type.A, Section.ANSWER)).containsExactly(5L);
      assertThat(ttls(server, "web.service.consul", Type.A, Section.ANSWER))
          .containsExactly(6L, 6L);
      assertThat(ttls(server, "_web._tcp.svc.example", Type.PTR, Section.ANSWER)).containsOnly(6L);
      assertThat(ttls(server, "9.9.9.10.in-addr.arpa", Type.PTR, Section.AUTHORITY))
          .containsExactly(7L);
      assertThat(server).hasToString("DnsServer[127.0.0.1:%s]", server.address().getPort());
    }
  }

  @Test
  void a_node_without_a_datacenter_has_a_reverse_name() throws IOException {
    try (InMemoryCatalog catalog = InMemoryCatalog.create("n1", "10.0.0.1");
        DnsServer server = DnsServer.start(DnsConfig.builder().bind("0").build(), catalog)) {
      assertThat(ttls(server, "1.0.0.10.in-addr.arpa", Type.PTR, Section.ANSWER)).hasSize(1);
    }
  }

  private static List<Long> ttls(DnsServer server, String name, int type, int section)
      throws IOException {
    try (var client = new DatagramSocket()) {
      client.setSoTimeout(LoopbackDns.TIMEOUT_MILLIS);
      byte[] query = WireExchange.query(name, type);
      client.send(new DatagramPacket(query, query.length, server.address()));
      var response = new DatagramPacket(new byte[512], 512);
      client.receive(response);
      return new Message(response.getData())
          .getSection(section).stream().map(record -> record.getTTL()).toList();
    }
  }
}
