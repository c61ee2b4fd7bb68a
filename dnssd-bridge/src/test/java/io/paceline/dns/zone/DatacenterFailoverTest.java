package io.paceline.dns.zone;

import static io.paceline.catalog.HealthStatus.CRITICAL;
import static io.paceline.catalog.HealthStatus.PASSING;
import static io.paceline.testing.fakes.FakeDatacenters.web;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.query.WireExchange;
import io.paceline.dns.server.UnicastServer;
import io.paceline.testing.Promise;
import io.paceline.testing.fakes.FakeDatacenters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * Tests responses with linked datacenters. Each test sends all its queries to the same server,
 * which also exercises the response cache.
 */
class DatacenterFailoverTest {
  private final FakeDatacenters world = new FakeDatacenters();
  private final WireExchange server = new WireExchange(DnsConfig.builder().build(), world.catalog);

  private Message resolve(String name, int type) {
    return server.udp(WireExchange.query(name + ".consul", type, 1_232));
  }

  private static List<String> data(Message response) {
    return response.getSection(Section.ANSWER).stream().map(Record::rdataToString).toList();
  }

  private List<String> srv(String name) {
    return data(resolve(name, Type.SRV));
  }

  private boolean isStale(String name) {
    return resolve(name, Type.A).getOPT().getOptions().stream()
        .anyMatch(o -> o instanceof ExtendedErrorCodeOption error && error.getErrorCode() == 3);
  }

  @Test
  @Promise("X9")
  void priority_is_the_position_in_the_failover_order() {
    world.put("dc1", web(PASSING)).put("dc2", web(PASSING)).put("dc3", web(PASSING));
    assertThat(srv("web.service")).containsExactly("1 1 80 n.node.dc1.consul.");
    world.remove("dc1", "web");
    assertThat(srv("web.service")).containsExactly("2 1 80 n.node.dc2.consul.");
    world.put("dc2", web(CRITICAL));
    assertThat(srv("web.service")).containsExactly("3 1 80 n.node.dc3.consul.");
    world.put("dc1", web(PASSING));
    assertThat(srv("web.service")).containsExactly("1 1 80 n.node.dc1.consul.");
  }

  @Test
  void browsing_lists_the_instances_of_the_datacenter_that_srv_uses() {
    world.put("dc1", web(PASSING)).put("dc2", web(PASSING));
    assertThat(browse("service")).containsExactly("0 1 80 n.node.dc1.consul.");
    assertThat(browse("service.dc2")).containsExactly("0 1 80 n.node.dc2.consul.");

    world.remove("dc1", "web");
    assertThat(browse("service")).containsExactly("0 1 80 n.node.dc2.consul.");
    assertThat(browse("service.dc1")).isEmpty();
    assertThat(data(resolve("_services._dns-sd._udp.service.dc1", Type.PTR))).isEmpty();
    assertThat(data(resolve("_services._dns-sd._udp.service.dc2", Type.PTR)))
        .containsExactly("_web._tcp.service.dc2.consul.");
  }

  /** Browses for instances of the web service and returns their SRV records. */
  private List<String> browse(String domain) {
    return data(resolve("_web._tcp." + domain, Type.PTR)).stream()
        .flatMap(instance -> srv(instance.replace(".consul.", "")).stream())
        .toList();
  }

  @Test
  void name_with_a_datacenter_never_fails_over() {
    world.put("dc2", web(CRITICAL)).put("dc3", web(PASSING));

    assertThat(srv("_web._tcp.service.DC3.dc")).containsExactly("3 1 80 n.node.dc3.consul.");
    for (String other : List.of("dc1", "dc2", "dc4")) {
      assertThat(resolve("web.service." + other, Type.SRV).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    }
  }

  @Test
  void nothing_is_reported_missing_until_the_linked_datacenters_are_known() {
    world
        .put("dc1", ServiceInstance.builder("db").port(0))
        .freshness(Cause.UNAVAILABLE.unknown("starting"));
    List<String> names =
        List.of("web.service", "web.service.dc2", "n.node.dc2", "a._web._tcp.service");
    assertThat(names).allMatch(name -> resolve(name, Type.A).getRcode() == Rcode.SERVFAIL);
    assertThat(data(resolve("db.service", Type.A))).containsExactly("10.0.0.1");
    assertThat(resolve("web.service.dc1", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);

    world.freshness(Freshness.CURRENT);
    assertThat(names).allMatch(name -> resolve(name, Type.A).getRcode() == Rcode.NXDOMAIN);
  }

  @Test
  void a_datacenter_outside_the_failover_order_answers_only_by_its_name() {
    world.put("dc2", web(PASSING));
    assertThat(srv("web.service")).hasSize(1);

    world.exclude("dc2");
    assertThat(resolve("web.service", Type.SRV).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    assertThat(srv("web.service.dc2")).hasSize(1);

    world.cut("dc2");
    assertThat(resolve("web.service", Type.SRV).getRcode()).isEqualTo(Rcode.NXDOMAIN);
  }

  @Test
  void tag_fails_over_by_itself_and_its_target_resolves() {
    world.put("dc1", web(PASSING)).put("dc2", web(PASSING).tags(List.of("v2")));

    assertThat(srv("v2.web.service")).containsExactly("2 1 80 n.node.dc2.consul.");
    assertThat(data(resolve("n.node.dc2", Type.A))).containsExactly("10.0.0.2");
    assertThat(data(resolve("n.node", Type.A))).containsExactly("10.0.0.1");
  }

  @Test
  void partition_marks_only_remote_responses_until_the_datacenter_is_removed() {
    world.put("dc1", web(PASSING)).put("dc2", web(PASSING));
    List<String> remote = List.of("web.service.dc2", "n.node.dc2");
    assertThat(remote).noneMatch(this::isStale);

    world.cut("dc2");
    assertThat(remote).allMatch(this::isStale);
    assertThat(isStale("web.service")).isFalse();

    world.unlink("dc2");
    assertThat(remote).allMatch(name -> resolve(name, Type.A).getRcode() == Rcode.NXDOMAIN);
  }

  @Test
  void cached_response_survives_other_services_but_not_a_new_link() {
    world.put("dc1", web(PASSING));
    srv("web.service");
    world.put("dc2", web(PASSING));
    srv("web.service");
    assertThat(world.imported).containsExactly("web");

    world.put("dc2", ServiceInstance.builder("db").port(0));
    srv("web.service");
    assertThat(server.counters.cacheHits.sum()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void first_query_waits_for_the_import_unless_it_stays_local(boolean tcp) throws IOException {
    CompletableFuture<Void> imported =
        world.put("dc1", ServiceInstance.builder("db").port(0)).linkSlowly("dc2");
    DnsConfig config =
        DnsConfig.builder()
            .bind(new InetSocketAddress(WireExchange.CLIENT, 0))
            .eventLoops(1)
            .build();
    try (UnicastServer real = UnicastServer.start(config, world.catalog)) {
      SimpleResolver client = new SimpleResolver(real.address());
      client.setTCP(tcp);
      Message query = WireExchange.message("web.service.consul", Type.A, DClass.IN);
      query.getHeader().unsetFlag(Flags.RD);
      CompletableFuture<Message> first = client.sendAsync(query).toCompletableFuture();
      await().until(() -> world.imported.contains("web"));

      Message local =
          new SimpleResolver(real.address())
              .send(WireExchange.message("db.service.consul", Type.A, DClass.IN));
      assertThat(data(local)).containsExactly("10.0.0.1");
      world.put("dc2", web(PASSING));
      imported.complete(null);
      assertThat(data(first.join())).containsExactly("10.0.0.2");
    }
  }
}
