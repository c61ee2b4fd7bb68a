package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.collect.SortedTree;
import io.paceline.gossip.Member;
import io.paceline.gossip.catalog.CatalogProtocol;
import io.paceline.sidecar.http.HttpReply;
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
class MemberServiceCatalogTest {
  private static final String CONSUL = "/v1/health/service/consul?passing";

  @AutoClose private final TestAgent a = new TestAgent("a", MemberServiceCatalog::of);

  @Test
  void instances_of_consul_are_the_alive_members() {
    try (TestAgent b = new TestAgent("b")) {
      a.join(b);
      assertThat(a.local.services().lookup("Consul").entries())
          .extracting(entry -> entry.instance().port())
          .containsExactly(a.node.address().getPort(), b.node.address().getPort());
      assertThat(b.node.catalog().lookup("consul").entries()).as("not replicated").isEmpty();

      String index = a.get(CONSUL).headers().get("X-Consul-Index");
      CompletableFuture<HttpReply> held = a.send("GET", CONSUL + "&index=" + index, "");
      b.node.leave().join();
      assertThat(held.join().body().utf8())
          .contains("\"Node\":\"a\"", "serfHealth")
          .doesNotContain("\"Node\":\"b\"");
    }
  }

  @Test
  void a_registration_is_visible_at_once_and_keeps_the_view_of_consul() {
    ServiceView before = a.local.services().lookup("consul");
    a.registry().register(ServiceInstance.builder("web").build()).join();

    assertThat(a.get("/v1/catalog/services").body().utf8()).isEqualTo("{\"consul\":[],\"web\":[]}");
    assertThat(a.local.services().lookup("consul")).isSameAs(before);
  }

  @Test
  void lists_of_paceline_show_consul_only_on_request() {
    assertThat(a.get("/v1/agent/services").body().utf8()).isEqualTo("{}");
    assertThat(a.get("/v1/paceline/targets").body().utf8()).isEqualTo("[]");
    assertThat(a.get("/v1/paceline/services").body().utf8()).isEqualTo("[]");
    assertThat(a.get("/v1/paceline/services?service=consul").body().utf8()).contains("consul");
  }

  @Test
  void a_registration_replaces_the_derived_instance_until_it_is_removed() {
    ServiceView derived = a.local.services().lookup("consul");
    a.registry().register(ServiceInstance.builder("consul").port(1).build()).join();
    assertThat(a.local.services().lookup("consul").entries())
        .extracting(entry -> entry.instance().port())
        .containsExactly(1);
    a.registry().deregister("consul").join();
    assertThat(a.local.services().lookup("consul")).isEqualTo(derived);
  }

  @Test
  void a_membership_change_reads_few_of_ten_thousand_members() {
    SnapshotBuilder catalog = new SnapshotBuilder();
    SortedTree<String, Member> members = SortedTree.empty();
    InetSocketAddress address = a.node.address();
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
    MemberServiceCatalog.Instances instances = new MemberServiceCatalog.Instances();
    instances.view(catalog.snapshot(), before);
    reads.set(0);

    assertThat(instances.view(catalog.snapshot(), after).entries()).hasSize(9_999);
    assertThat(ChangeSet.ofMembers(before, after)).hasSize(1);
    assertThat(reads.get()).isLessThan(1_000);
  }
}
