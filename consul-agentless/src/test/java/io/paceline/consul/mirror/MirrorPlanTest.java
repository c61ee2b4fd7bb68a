package io.paceline.consul.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.MirroredInstances;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.consul.FakeMember;
import io.paceline.consul.config.MirrorConfig;
import io.paceline.consul.config.SharedServices;
import io.paceline.consul.status.ClusterMember;
import io.paceline.consul.status.ClusterMember.Status;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Member a has access to Consul, b has not. */
final class MirrorPlanTest {
  private static final NodeEntry B = NodeEntry.builder("b", "10.0.0.2", "dc1").build();
  private static final NodeEntry EXT = NodeEntry.builder("ext", "10.9.9.9", "dc1").build();

  private static ClusterMember member(String name, Map<String, String> tags) {
    return new FakeMember(name, tags, Status.ALIVE);
  }

  private static MirrorPlan plan(String... shared) throws Exception {
    return new MirrorPlan(
        MirrorConfig.builder("dc1").shared(SharedServices.of(List.of(shared))).build(),
        "a",
        List.of(member("a", Map.of(ClusterMember.ACCESS_TAG, "dc1")), member("b", Map.of())));
  }

  private static CatalogSnapshot catalog(NodeEntry node, String... services) {
    SnapshotBuilder builder = new SnapshotBuilder();
    builder.putNode(node);
    for (String service : services) {
      builder.put(ServiceEntry.of(instance(service).node(node.name()).build(), node));
    }
    return builder.snapshot();
  }

  private static ServiceInstance.Builder instance(String service) {
    return ServiceInstance.builder(service).id(service + "-1").port(80);
  }

  @Test
  void instances_of_other_members_reach_consul_only_where_the_service_is_shared() throws Exception {
    CatalogSnapshot gossip = catalog(B, "db", "web", "consul");
    assertThat(plan().toConsul(List.of(), gossip)).isEmpty();
    assertThat(plan("web").toConsul(List.of(), gossip)).containsOnlyKeys("gossip:b:web-1");
    assertThat(plan("*").toConsul(List.of(), gossip))
        .as("never an instance beside Consul's servers")
        .containsOnlyKeys("gossip:b:db-1", "gossip:b:web-1");
  }

  @Test
  void instances_of_consul_reach_gossip_only_where_the_service_is_shared() throws Exception {
    CatalogSnapshot consul = catalog(EXT, "db", "web", "consul");
    assertThat(plan().toGossip(consul)).isEmpty();
    assertThat(plan("we*").toGossip(consul)).containsOnlyKeys("consul:ext:web-1");
  }

  @Test
  void own_services_reach_consul_but_not_what_was_found_on_the_link() throws Exception {
    ServiceInstance own = instance("web").build();
    ServiceInstance found =
        instance("db").meta(Map.of(MirroredInstances.SOURCE_KEY, "mdns")).build();
    CatalogSnapshot none = catalog(B);
    assertThat(plan().toConsul(List.of(own, found), none)).containsOnlyKeys("web-1");
    assertThat(plan("db").toConsul(List.of(own, found), none)).containsOnlyKeys("web-1", "db-1");
  }
}
