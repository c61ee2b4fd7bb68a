package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ListenException;
import io.paceline.common.tls.PemTls;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.DnsTlsConfig;
import io.paceline.dns.query.WireExchange;
import io.paceline.dns.server.NettyTransport;
import io.paceline.dns.server.NettyTransports;
import io.paceline.testing.BothSuites;
import io.paceline.testing.TestCa;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Message;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** DNS over TLS on loopback, with the JDK as the client. */
class DnsOverTlsTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Duration PATIENCE = Duration.ofSeconds(25);
  private static final byte[] WEB = WireExchange.query("web.service.consul", Type.A, 1_232);
  private static final int PADDING = 12;

  @TempDir Path directory;

  private TestCa ca;
  private TestCa.Issued files;
  private DnsTlsConfig.Builder tls;

  @BeforeEach
  void issue() throws IOException {
    ca = new TestCa(directory, "ca");
    files = ca.issue("first");
    tls = DnsTlsConfig.builder(files.certificate(), files.key()).bind(ANY_PORT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  @BothSuites
  void pipelined_queries_share_one_handshake_on_each_transport(String version) throws IOException {
    for (NettyTransport transport : NettyTransports.ofSuite().toList()) {
      try (DnsServer server = start(transport);
          SSLSocket client = connect(server)) {
        client.setEnabledProtocols(new String[] {version});
        send(client, WEB, 500); // more than one TLS record holds
        for (int i = 0; i < 500; i++) {
          assertWeb(receive(client));
        }
        assertWeb(resolve(client, WEB));
        assertThat(server.statistics().tlsHandshakes()).isEqualTo(1);
      }
    }
  }

  @Test
  void query_before_close_notify_is_answered_and_then_the_connection_ends() throws IOException {
    try (DnsServer server = start();
        SSLSocket client = connect(server)) {
      send(client, WEB, 1);
      client.shutdownOutput();
      assertWeb(receive(client));
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void response_is_padded_only_on_request_and_only_over_tls() throws IOException {
    byte[] padded =
        RawQuery.of("web.service.consul", Type.A)
            .opt(1_232, RawQuery.option(PADDING, 0, 0))
            .build();
    try (DnsServer server = start();
        SSLSocket client = connect(server);
        Socket plain = open(server.address())) {
      assertThat(resolve(client, padded).numBytes()).isEqualTo(468);
      assertThat(resolve(client, WEB).getOPT().getOptions(PADDING)).isEmpty();
      assertThat(resolve(plain, padded).getOPT().getOptions(PADDING)).isEmpty();
    }
  }

  @Test
  void renewal_reaches_new_connections_and_keeps_open_ones() throws IOException {
    try (DnsServer server = start();
        SSLSocket early = connect(server)) {
      assertThat(early.getSession().getPeerPrincipal()).hasToString("CN=first");
      TestCa.Issued renewed = ca.issue("second");
      Files.write(files.certificate(), Files.readAllBytes(renewed.certificate()));
      Files.write(files.key(), Files.readAllBytes(renewed.key()));
      await()
          .untilAsserted(
              () -> {
                try (SSLSocket late = connect(server)) {
                  assertThat(late.getSession().getPeerPrincipal()).hasToString("CN=second");
                }
              });
      assertWeb(resolve(early, WEB));
    }
  }

  @Test
  void plaintext_query_is_not_answered() throws IOException {
    try (DnsServer server = start();
        Socket plain = open(server.tlsAddress().orElseThrow())) {
      assertThatThrownBy(() -> resolve(plain, WEB)).isInstanceOf(IOException.class);
      await().until(() -> server.statistics().tlsHandshakesFailed() == 1);
      assertThat(server.statistics().tcpQueries()).isZero();
    }
  }

  @Test
  void idle_connection_is_closed() throws IOException {
    tls.idleTimeout(Duration.ofMillis(50));
    try (DnsServer server = start();
        Socket silent = open(server.tlsAddress().orElseThrow())) {
      silent.getInputStream().readAllBytes();
      assertThat(server.statistics().connectionsTimedOut()).isEqualTo(1);
    }
  }

  @Test
  void connection_beyond_the_limit_replaces_an_idle_one_and_plain_tcp_is_not_counted()
      throws IOException {
    tls.connectionsMax(4);
    try (DnsServer server = start();
        Socket plain = open(server.address());
        SSLSocket first = connect(server)) {
      assertWeb(resolve(first, WEB));
      try (SSLSocket second = connect(server)) {
        assertWeb(resolve(second, WEB));
      }
      assertThat(first.getInputStream().read()).isEqualTo(-1);
      assertThat(server.statistics().connectionsEvicted()).isOne();
      assertWeb(resolve(plain, WEB));
    }
  }

  @Test
  void handshakes_beyond_the_rate_wait_for_their_turn_or_for_the_servers_end() throws IOException {
    tls.handshakesPerSecond(1).connectionsMax(1_000);
    DnsServer server = start();
    InetSocketAddress address = server.tlsAddress().orElseThrow();
    try (SSLSocket first = connect(server);
        SSLSocket second = connect(server)) {
      for (int i = 0; i < 200; i++) {
        open(address).close(); // fails as soon as its handshake begins
      }
      try (Socket last = open(address)) {
        assertWeb(resolve(first, WEB));
        assertWeb(resolve(second, WEB));
        await().until(() -> server.statistics().connections() == 203);
        assertThat(server.statistics().tlsHandshakesFailed()).isLessThan(100);
        server.close();
        assertThat(last.getInputStream().read()).isEqualTo(-1);
      }
    } finally {
      server.close();
    }
  }

  @Test
  void renegotiation_of_a_new_session_ends_the_connection() throws IOException {
    try (DnsServer server = start();
        SSLSocket client = connect(server)) {
      client.setEnabledProtocols(new String[] {"TLSv1.2"});
      assertWeb(resolve(client, WEB));
      client.getSession().invalidate();
      client.startHandshake();
      assertThatThrownBy(() -> resolve(client, WEB))
          .isInstanceOfAny(SSLException.class, SocketException.class);
    }
  }

  @Test
  void failed_start_names_the_port_or_the_file() throws IOException {
    try (DnsServer server = start()) {
      tls.bind(server.tlsAddress().orElseThrow());
      assertThatThrownBy(this::start)
          .isInstanceOf(ListenException.class)
          .hasMessageStartingWith("could not listen for DNS over TLS on");
    }
    Files.delete(files.key());
    assertThatThrownBy(this::start).hasMessageContaining("first.key: it does not exist");
  }

  @Test
  void settings_are_validated_and_copied() {
    assertThatThrownBy(tls.handshakesPerSecond(0)::build)
        .hasMessage("TLS handshakes per second (0) must be positive");
    tls.handshakesPerSecond(7).connectionsMax(9).idleTimeout(PATIENCE);
    assertThat(DnsConfig.builder().tls(tls.build()).build().toBuilder().build().tls())
        .contains(tls.build().toBuilder().build());
  }

  private DnsServer start() throws IOException {
    return start(NettyTransport.best());
  }

  private DnsServer start(NettyTransport transport) throws IOException {
    DnsConfig config = DnsConfig.builder().bind(ANY_PORT).tls(tls.build()).build();
    return DnsServer.start(config, ConsulVectorCatalog.load().front(), transport);
  }

  /** The handshake begins with the first use. */
  private SSLSocket connect(DnsServer server) throws IOException {
    var sockets = PemTls.client(ca.file()).context().getSocketFactory();
    return (SSLSocket)
        sockets.createSocket(open(server.tlsAddress().orElseThrow()), "first", 853, true);
  }

  private static Socket open(InetSocketAddress address) throws IOException {
    var socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout((int) PATIENCE.toMillis());
    return socket;
  }

  private static Message resolve(Socket client, byte[] query) throws IOException {
    send(client, query, 1);
    return receive(client);
  }

  private static void send(Socket client, byte[] query, int times) throws IOException {
    ByteBuffer all = ByteBuffer.allocate(times * (2 + query.length));
    while (all.hasRemaining()) {
      all.putShort((short) query.length).put(query);
    }
    client.getOutputStream().write(all.array());
  }

  private static Message receive(Socket client) throws IOException {
    var in = new DataInputStream(client.getInputStream());
    return new Message(in.readNBytes(in.readUnsignedShort()));
  }

  private static void assertWeb(Message response) {
    assertThat(response.getSection(Section.ANSWER)).hasSize(3);
  }
}
