package io.paceline.dns.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.LoopbackDns;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests on real sockets how the server treats a source that loads services on demand. */
class WaitingQueryTest {
  private final FakeSource source = new FakeSource().node("n", "10.0.0.1", Map.of());

  @EachTransport
  void udp_query_waits_for_a_load_without_blocking_other_queries(NettyTransport transport)
      throws IOException {
    assertWaitsWithoutBlocking(transport, /* tcp= */ false);
  }

  @EachTransport
  void tcp_query_waits_for_a_load_without_blocking_other_queries(NettyTransport transport)
      throws IOException {
    assertWaitsWithoutBlocking(transport, /* tcp= */ true);
  }

  private void assertWaitsWithoutBlocking(NettyTransport transport, boolean tcp)
      throws IOException {
    source
        .instance(instance("db", "10.0.0.2"))
        .freshness(FreshnessCause.LOADING.unknown("loading"));
    source.pending("web", true);
    // With a single event loop, a query that blocked it would hold up all others.
    try (UnicastServer server =
        UnicastServer.start(
            LoopbackDns.config("127.0.0.1").build(),
            DnsLimits.DEFAULT.withEventLoops(1),
            source.serviceCatalog(),
            transport)) {
      SimpleResolver client = new SimpleResolver(server.address());
      client.setTCP(tcp);
      client.setTimeout(Duration.ofMillis(LoopbackDns.TIMEOUT_MILLIS));
      CompletableFuture<Message> waiting = client.sendAsync(query(1, "web")).toCompletableFuture();
      await().until(source::wasRequested);

      assertThat(answers(client.send(query(2, "db")))).containsExactly("10.0.0.2");
      assertThat(waiting).isNotDone();

      source.instance(instance("web", "10.0.0.3")).pending("web", false);
      assertThat(answers(waiting.join())).containsExactly("10.0.0.3");
    }
  }

  private static InstanceBuilder instance(String service, String address) {
    return InstanceBuilder.of(service).node("n").address(address).port(80);
  }

  private static Message query(int id, String service) {
    Message query = WireExchange.message(service + ".service.consul", Type.A, DClass.IN);
    query.getHeader().setID(id);
    return query;
  }

  private static List<String> answers(Message response) {
    return response.getSection(Section.ANSWER).stream().map(Record::rdataToString).toList();
  }
}
