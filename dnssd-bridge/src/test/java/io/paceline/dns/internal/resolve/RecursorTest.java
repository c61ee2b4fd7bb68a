package io.paceline.dns.internal.resolve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.NetUtil;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.ConsulVectorCatalog;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.RawQuery;
import io.paceline.dns.RemoteServer;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.dns.internal.server.DnsLimits;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.testing.Interop;
import io.paceline.testing.fakes.FakeSource;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Tests forwarding of queries for external names. The upstream resolver is a second Paceline server
 * that serves the "example" zone.
 */
class RecursorTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private UnicastServer resolver;

  @BeforeEach
  void startResolver() throws IOException {
    FakeSource external = new FakeSource().node("n1", "192.0.2.1", Map.of());
    for (int i = 1; i <= 100; i++) {
      external.instance(
          InstanceBuilder.of("many").port(0).id("i" + i).node("n1").address("192.0.2." + i));
    }
    resolver =
        UnicastServer.start(
            DnsConfig.builder().bind(ANY_PORT).domain("example").build(),
            external.serviceCatalog());
  }

  @AfterEach
  void stopResolver() {
    resolver.close();
  }

  private static UnicastServer start(InetSocketAddress... recursors) throws IOException {
    DnsConfig config =
        DnsConfig.builder()
            .bind(ANY_PORT)
            .recursors(Stream.of(recursors).map(NetUtil::toSocketAddressString).toList())
            .build();
    DnsLimits limits = DnsLimits.DEFAULT.withRecursorTimeout(Duration.ofSeconds(10));
    return UnicastServer.start(config, limits, ConsulVectorCatalog.load().serviceCatalog());
  }

  private static Message udp(UnicastServer server, byte[] query) throws IOException {
    return new RemoteServer(server.address()).udp(query);
  }

  private static Message tcp(UnicastServer server, byte[] query) throws IOException {
    return new RemoteServer(server.address()).tcp(query);
  }

  @Test
  void external_name_gets_the_recursors_response_and_our_own_names_are_not_forwarded()
      throws IOException {
    try (UnicastServer server = start(resolver.address())) {
      Message response = udp(server, WireExchange.query("N1.node.ExAmple", Type.A));
      assertThat(response.getHeader().getID()).isEqualTo(4711);
      assertThat(response.getRcode()).isEqualTo(Rcode.NOERROR);
      assertThat(response.getQuestion().getName()).hasToString("N1.node.ExAmple.");
      assertThat(
              ((ARecord) response.getSection(Section.ANSWER).get(0)).getAddress().getHostAddress())
          .isEqualTo("192.0.2.1");
      assertThat(response.getHeader().getFlag(Flags.RA)).isTrue();
      assertThat(response.getHeader().getFlag(Flags.AA)).isFalse();
      assertThat(response.getOPT()).as("the client has no EDNS").isNull();
      Message own = udp(server, WireExchange.query("web.service.consul", Type.A));
      assertThat(own.getSection(Section.ANSWER)).hasSize(3);
      assertThat(own.getHeader().getFlag(Flags.RA)).isTrue();
      assertThat(own.getHeader().getFlag(Flags.AA)).isTrue();
      assertThat(server.counters().forwarded.sum()).isEqualTo(1);
      assertThat(resolver.counters().udpQueries.sum()).isEqualTo(1);
    }
  }

  @Test
  void name_that_the_recursor_does_not_know_does_not_exist() throws IOException {
    try (UnicastServer server = start(resolver.address())) {
      Message response = udp(server, WireExchange.query("x.node.example", Type.A, 1_232));
      assertThat(response.getRcode()).isEqualTo(Rcode.NXDOMAIN);
      assertThat(response.getSection(Section.AUTHORITY)).hasSize(1);
      assertThat(response.getOPT()).isNotNull();
    }
  }

  @Test
  void response_is_truncated_to_the_clients_size_and_complete_over_tcp() throws IOException {
    try (UnicastServer server = start(resolver.address())) {
      byte[] query = WireExchange.query("many.service.example", Type.A);
      Message cut = udp(server, query);
      assertThat(cut.getHeader().getFlag(Flags.TC)).isTrue();
      assertThat(cut.toWire().length).isLessThanOrEqualTo(512);
      Message whole = tcp(server, query);
      assertThat(whole.getHeader().getFlag(Flags.TC)).isFalse();
      assertThat(whole.getSection(Section.ANSWER)).hasSize(100);
    }
  }

  @Test
  void next_recursor_is_queried_when_one_refuses_or_its_port_is_closed() throws IOException {
    try (Socket held = new Socket(); // bound to reserve the port, but not listening
        UnicastServer refuses =
            UnicastServer.start(DnsConfig.builder().bind(ANY_PORT).build(), empty());
        UnicastServer server = start(closed(held), refuses.address(), resolver.address())) {
      byte[] query = WireExchange.query("n1.node.example", Type.A);
      assertThat(udp(server, query).getSection(Section.ANSWER)).hasSize(1);
      assertThat(tcp(server, query).getSection(Section.ANSWER)).hasSize(1);
      assertThat(refuses.counters().refused.sum()).isEqualTo(2);
    }
  }

  private static InetSocketAddress closed(Socket held) throws IOException {
    held.bind(ANY_PORT);
    return (InetSocketAddress) held.getLocalSocketAddress();
  }

  private static DefaultServiceCatalog empty() {
    return new FakeSource().serviceCatalog();
  }

  @Test
  void servfail_reports_that_no_recursor_was_reachable() throws IOException {
    try (UnicastServer refuses =
            UnicastServer.start(DnsConfig.builder().bind(ANY_PORT).build(), empty());
        UnicastServer server = start(refuses.address())) {
      Message response = udp(server, WireExchange.query("n1.node.example", Type.A, 1_232));
      assertThat(response.getRcode()).isEqualTo(Rcode.SERVFAIL);
      assertThat(response.getHeader().getFlag(Flags.RA)).isTrue();
      var reasons = response.getOPT().getOptions(EDNSOption.Code.EDNS_EXTENDED_ERROR);
      assertThat(((ExtendedErrorCodeOption) reasons.get(0)).getErrorCode()).isEqualTo(22);
    }
  }

  @Test
  void unresponsive_recursor_times_out() throws IOException {
    try (DatagramSocket silent = new DatagramSocket(ANY_PORT)) {
      DnsConfig config =
          DnsConfig.builder()
              .bind(ANY_PORT)
              .recursors(
                  List.of(
                      NetUtil.toSocketAddressString(
                          (InetSocketAddress) silent.getLocalSocketAddress())))
              .build();
      DnsLimits limits = DnsLimits.DEFAULT.withRecursorTimeout(Duration.ofMillis(50));
      try (UnicastServer server = UnicastServer.start(config, limits, empty())) {
        byte[] query = WireExchange.query("n1.node.example", Type.A);
        assertThat(udp(server, query).getRcode()).isEqualTo(Rcode.SERVFAIL);
        assertThat(tcp(server, query).getRcode()).isEqualTo(Rcode.SERVFAIL);
        assertThat(server.counters().forwarded.sum()).isEqualTo(2);
      }
    }
  }

  @Test
  @Interop // waits 4 s for the recursor timeout
  void connection_is_not_idle_while_a_recursor_is_queried() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, ANY_PORT.getAddress())) {
      // The idle timeout must be long enough for the server to read the query, even on a busy host.
      DnsConfig config =
          DnsConfig.builder()
              .bind(ANY_PORT)
              .recursors(
                  List.of(
                      NetUtil.toSocketAddressString(
                          (InetSocketAddress) silent.getLocalSocketAddress())))
              .build();
      DnsLimits limits =
          DnsLimits.DEFAULT
              .withRecursorTimeout(Duration.ofSeconds(4))
              .withIdleTimeout(Duration.ofSeconds(3));
      try (UnicastServer server = UnicastServer.start(config, limits, empty())) {
        Message response = tcp(server, WireExchange.query("n1.node.example", Type.A));
        assertThat(response.getRcode()).isEqualTo(Rcode.SERVFAIL);
      }
    }
  }

  @Test
  void query_without_rd_is_refused() throws IOException {
    try (UnicastServer server = start(resolver.address())) {
      Message response = udp(server, RawQuery.of("n1.node.example", Type.A).flags(0).build());
      assertThat(response.getRcode()).isEqualTo(Rcode.REFUSED);
      assertThat(resolver.counters().udpQueries.sum()).isZero();
    }
  }

  @Test
  void half_closed_connection_gets_its_forwarded_responses_and_then_eof() throws IOException {
    try (UnicastServer server = start(resolver.address());
        Socket socket = new Socket()) {
      socket.setSoTimeout(20_000);
      socket.connect(server.address());
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      for (String name : List.of("n1.node.example", "web.service.consul", "x.node.example")) {
        byte[] query = WireExchange.query(name, Type.A);
        out.writeShort(query.length);
        out.write(query);
      }
      socket.shutdownOutput();
      DataInputStream in = new DataInputStream(socket.getInputStream());
      int records = 0;
      for (int i = 0; i < 3; i++) {
        byte[] response = new byte[in.readUnsignedShort()];
        in.readFully(response);
        records += WireExchange.parse(response).getSection(Section.ANSWER).size();
      }
      assertThat(records).isEqualTo(1 + 3);
      assertThat(in.read()).isEqualTo(-1);
    }
  }

  @Test
  void recursor_without_an_address_is_rejected() {

    assertThatThrownBy(() -> DnsConfig.builder().recursors(List.of("resolver:x")).build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("its port must be a number");
  }
}
