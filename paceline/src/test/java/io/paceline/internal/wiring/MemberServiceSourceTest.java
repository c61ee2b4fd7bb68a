package io.paceline.internal.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.common.internal.collect.SortedTree;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.replication.CatalogTags;
import io.paceline.gossip.internal.serf.Members;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MemberServiceSourceTest {
  @AutoClose("abort")
  private final DefaultGossipNode a = start("a");

  private final DefaultServiceCatalog services = a.catalog().withSource(new MemberServiceSource(a));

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
              Member.builder("n" + i, address).tags(Map.of(CatalogTags.PROTOCOL, "1")).build());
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

  private static DefaultGossipNode start(String name) {
    try {
      return DefaultGossipNode.start(GossipConfig.lan(name).bind("127.0.0.1", 0).build());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
