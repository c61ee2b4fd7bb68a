package io.paceline.internal.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.common.internal.collect.SortedTree;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.replication.CatalogProtocol;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.http.internal.HttpApi;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MemberServiceSourceTest {
  private static final String CONSUL = "/v1/health/service/consul?passing";

  @AutoClose("abort")
  private final DefaultGossipNode a = start("a");

  private final DefaultServiceCatalog services = a.catalog().withSource(new MemberServiceSource(a));
  private final HttpApi api = HttpApi.builder(services, a.registry(), "a").gossip(a).build();

  @Test
  void instances_of_consul_are_the_alive_members() {
    try (DefaultGossipNode b = start("b")) {
      a.join(List.of("127.0.0.1:" + b.address().getPort())).join();
      await().until(() -> services.lookupRegistered("consul").entries().size() == 2);
      assertThat(services.lookupRegistered("Consul").entries())
          .extracting(entry -> entry.instance().port())
          .containsExactly(a.address().getPort(), b.address().getPort());
      assertThat(b.catalog().lookupRegistered("consul").entries()).as("not replicated").isEmpty();

      String index = send(CONSUL).join().headers().get("X-Consul-Index");
      CompletableFuture<HttpReply> held = send(CONSUL + "&index=" + index);
      b.leave().join();
      assertThat(held.join().body().utf8())
          .contains("\"Node\":\"a\"", "serfHealth")
          .doesNotContain("\"Node\":\"b\"");
    }
  }

  @Test
  void a_registration_is_visible_at_once_and_keeps_the_view_of_consul() {
    ServiceView before = services.lookupRegistered("consul");
    a.registry().registerAsync(ServiceInstance.builder("web").port(0).build()).join();

    assertThat(send("/v1/catalog/services").join().body().utf8())
        .isEqualTo("{\"consul\":[],\"web\":[]}");
    assertThat(services.lookupRegistered("consul")).isSameAs(before);
  }

  @Test
  void lists_of_paceline_show_consul_only_on_request() {
    assertThat(services.snapshot().services()).isEmpty();
    assertThat(send("/v1/paceline/health").join().body().utf8()).isEqualTo("[]");
    assertThat(send("/v1/catalog/node/a").join().body().utf8()).contains("\"Service\":\"consul\"");
    assertThat(send("/v1/agent/services").join().body().utf8()).isEqualTo("{}");
    assertThat(send("/v1/paceline/services").join().body().utf8()).isEqualTo("[]");
    assertThat(send("/v1/paceline/services?service=consul").join().body().utf8())
        .contains("consul");
  }

  @Test
  void a_registration_replaces_the_derived_instance_until_it_is_removed() {
    ServiceView derived = services.lookupRegistered("consul");
    a.registry().registerAsync(ServiceInstance.builder("consul").port(1).build()).join();
    assertThat(services.lookupRegistered("consul").entries())
        .extracting(entry -> entry.instance().port())
        .containsExactly(1);
    a.registry().deregister("consul").join();
    assertThat(services.lookupRegistered("consul")).isEqualTo(derived);
  }

  @Test
  void a_membership_change_reads_few_of_ten_thousand_members() {
    SnapshotBuilder catalog = new SnapshotBuilder();
    SortedTree<String, Member> members = SortedTree.empty();
    InetSocketAddress address = a.address();
    for (int i = 0; i < 10_000; i++) {
      catalog.putNode(NodeEntry.builder("n" + i, "10.0.0.1", "dc1").build());
      members =
          members.with(
              "n" + i,
              Member.builder("n" + i, address).tags(Map.of(CatalogProtocol.TAG, "1")).build());
    }
    AtomicInteger reads = new AtomicInteger();
    Function<Member, Member> counted =
        member -> {
          reads.incrementAndGet();
          return member;
        };
    List<Member> before = members.values(counted);
    List<Member> after = members.without("n77").values(counted);
    MemberServiceSource.Instances instances = new MemberServiceSource.Instances();
    instances.view(catalog.snapshot(), before);
    reads.set(0);

    assertThat(instances.view(catalog.snapshot(), after).entries()).hasSize(9_999);
    assertThat(Members.differences(before, after)).hasSize(1);
    assertThat(reads.get()).isLessThan(1_000);
  }

  private CompletableFuture<HttpReply> send(String uri) {
    QueryStringDecoder parsed = new QueryStringDecoder(uri);
    return api.handle(HttpCall.of("GET", parsed.path(), "", parsed.parameters(), Bytes.EMPTY))
        .toCompletableFuture();
  }

  private static DefaultGossipNode start(String name) {
    try {
      return DefaultGossipNode.start(GossipConfig.lan(name).bind("127.0.0.1", 0).build());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
