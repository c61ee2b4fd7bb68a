package io.paceline.dns.internal.server;

import static io.paceline.dns.LoopbackDns.TIMEOUT_MILLIS;
import static io.paceline.dns.LoopbackDns.connect;
import static io.paceline.dns.LoopbackDns.framed;
import static io.paceline.dns.LoopbackDns.readEnd;
import static io.paceline.dns.LoopbackDns.receive;
import static io.paceline.dns.LoopbackDns.receiveBytes;
import static io.paceline.dns.LoopbackDns.send;
import static io.paceline.dns.LoopbackDns.start;
import static io.paceline.dns.LoopbackDns.udp;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.dns.LoopbackDns;
import io.paceline.dns.RawQuery;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests TCP framing, limits and backpressure on each transport. */
class DnsTcpServerTest {
  @EachTransport
  void tcp_takes_queries_in_pieces_of_one_byte(NettyTransport transport) throws IOException {
    try (UnicastServer server = start(transport);
        Socket socket = connect(server)) {
      socket.setTcpNoDelay(true);
      byte[] query = WireExchange.query("web.service.consul", Type.A);
      byte[] framed = framed(query, query);
      for (byte each : framed) {
        socket.getOutputStream().write(each);
        socket.getOutputStream().flush();
      }
      assertThat(receive(socket).getSection(Section.ANSWER)).hasSize(3);
      assertThat(receive(socket).getSection(Section.ANSWER)).hasSize(3);
    }
  }

  @EachTransport
  void answered_queries_are_freed_although_each_read_ends_inside_the_next(NettyTransport transport)
      throws IOException {
    byte[] query =
        RawQuery.of("web.service.consul", Type.A)
            .opt(1_232, RawQuery.option(12, new int[1_400]))
            .build();
    byte high = (byte) (query.length >> 8);
    byte[] shifted =
        ByteBuffer.allocate(query.length + 2).put((byte) query.length).put(query).put(high).array();
    try (UnicastServer server = start(transport);
        Socket socket = connect(server)) {
      long before = Listeners.BUFFERS.metric().usedDirectMemory();
      socket.getOutputStream().write(high);
      for (int i = 0; i < 1_500; i++) {
        socket.getOutputStream().write(shifted);
        receive(socket);
      }
      assertThat(Listeners.BUFFERS.metric().usedDirectMemory() - before).isLessThan(1 << 20);
    }
  }

  @EachTransport
  void tcp_client_that_announces_more_than_a_query_is_closed(NettyTransport transport)
      throws IOException {
    try (UnicastServer server = start(transport);
        Socket socket = connect(server)) {
      byte[] query = WireExchange.query("web.service.consul", Type.A);
      socket.getOutputStream().write(framed(query));
      socket.getOutputStream().write(new byte[] {(byte) 0xff, (byte) 0xff, 0});
      assertThat(receive(socket).getSection(Section.ANSWER)).hasSize(3);
      assertThat(readEnd(socket)).isTrue();
    }
  }

  @EachTransport
  void half_closed_client_gets_all_its_responses_and_then_eof(NettyTransport transport)
      throws IOException {
    try (UnicastServer server = start(transport);
        Socket socket = connect(server)) {
      byte[] query = WireExchange.query("many.service.consul", Type.SRV);
      byte[][] pipelined = new byte[500][];
      java.util.Arrays.fill(pipelined, query);
      socket.getOutputStream().write(framed(pipelined));
      socket.shutdownOutput();
      for (int i = 0; i < pipelined.length; i++) {
        assertThat(receive(socket).getSection(Section.ANSWER)).hasSize(20);
      }
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @EachTransport
  void idle_connection_is_closed(NettyTransport transport) throws IOException {
    var quick = LoopbackDns.LIMITS.withIdleTimeout(Duration.ofMillis(100));
    try (UnicastServer server = start(transport, quick);
        Socket socket = connect(server)) {
      socket.getOutputStream().write(0); // a partial length prefix does not count as activity
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
      assertThat(server.counters().connectionsTimedOut.sum()).isEqualTo(1);
    }
  }

  @EachTransport
  @Promise("L8")
  void connection_beyond_the_limit_of_an_address_replaces_an_idle_one(NettyTransport transport)
      throws IOException {
    var narrow = LoopbackDns.LIMITS.withMaxConnections(4);
    byte[] query = WireExchange.query("web.service.consul", Type.A);
    try (UnicastServer server = start(transport, narrow);
        Socket idle = connect(server)) {
      send(idle, query);
      receive(idle);
      assertThat(isServed(server, query)).isTrue();
      assertThat(readEnd(idle)).isTrue();
      assertThat(server.counters().connectionsEvicted.sum()).isOne();
    }
  }

  @Interop
  @EachTransport
  void server_moves_to_another_address_and_stays_if_it_cannot(NettyTransport transport)
      throws IOException {
    byte[] query = WireExchange.query("web.service.consul", Type.A);
    try (UnicastServer server = start(transport)) {
      var moved = new InetSocketAddress("127.0.0.2", server.address().getPort());
      server.rebind(moved.getAddress());
      assertThatThrownBy(() -> server.rebind(InetAddress.getByName("192.0.2.1")))
          .isInstanceOf(BindException.class);

      assertThat(server.address()).isEqualTo(moved);
      assertThat(isServed(server, query)).isTrue();
      assertThat(new SimpleResolver(moved).send(new Message(query)).getSection(Section.ANSWER))
          .isNotEmpty();
    }
  }

  private static boolean isServed(UnicastServer server, byte[] query) {
    try (Socket socket = connect(server)) {
      send(socket, query);
      receive(socket);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @EachTransport
  @Promise("L8")
  @Interop // takes seconds to fill and drain the socket buffers
  void client_that_does_not_read_stops_being_answered_and_gets_the_rest_later(
      NettyTransport transport) throws IOException {
    int queries = 20_000;
    byte[] query = WireExchange.query("many.service.consul", Type.SRV);
    try (UnicastServer server = start(transport);
        Socket greedy = new Socket()) {
      greedy.setReceiveBufferSize(8 * 1024);
      greedy.setSoTimeout(TIMEOUT_MILLIS);
      greedy.connect(server.address());
      Thread writer = new Thread(() -> sendMany(greedy, query, queries));
      writer.start();
      // The server keeps serving other clients in the meantime.
      assertThat(udp(server, query).getHeader().getFlag(Flags.TC)).isTrue();
      assertStalls(server);
      assertThat(server.counters().tcpQueries.sum()).isLessThan(queries);
      for (int i = 0; i < queries; i++) {
        receiveBytes(greedy);
      }
      assertThat(server.counters().tcpQueries.sum()).isEqualTo(queries);
    }
  }

  /** Asserts that the server stops answering even though more queries are pending. */
  private static void assertStalls(UnicastServer server) {
    long[] last = {-1};
    org.awaitility.Awaitility.await()
        .pollInterval(Duration.ofMillis(200))
        .until(
            () -> {
              long now = server.counters().tcpQueries.sum();
              boolean same = now == last[0] && now > 0;
              last[0] = now;
              return same;
            });
  }

  @EachTransport
  void three_hundred_idle_connections_delay_no_client(NettyTransport transport) throws IOException {
    List<Socket> idle = new java.util.ArrayList<>();
    byte[] query = WireExchange.query("web.service.consul", Type.A);
    try (UnicastServer server = start(transport)) {
      for (int i = 0; i < 300; i++) {
        idle.add(connect(server));
      }
      assertThat(udp(server, query).getSection(Section.ANSWER)).hasSize(3);
      Socket last = idle.get(299);
      send(last, query);
      assertThat(receive(last).getSection(Section.ANSWER)).hasSize(3);
      assertThat(server.counters().connections.sum()).isEqualTo(300);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  private static void sendMany(Socket socket, byte[] query, int times) {
    try {
      socket.getOutputStream().write(framed(nCopies(times, query).toArray(byte[][]::new)));
    } catch (IOException e) {
      // Ignored, because the test thread will fail on the missing responses.
    }
  }
}
