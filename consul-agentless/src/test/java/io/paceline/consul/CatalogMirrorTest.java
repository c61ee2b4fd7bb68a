package io.paceline.consul;

import static io.paceline.consul.ScriptedCatalog.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.ScriptedCatalog.Fault;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.MirrorConfig;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.config.SharedServices;
import io.paceline.consul.gossip.GossipCluster;
import io.paceline.consul.status.ClusterMember;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CatalogMirrorTest {
  @Test
  @SuppressWarnings("try") // the mirror is only closed
  void import_is_removed_only_when_a_current_catalog_lacks_it() throws Exception {
    GossipConfig gossip =
        GossipConfig.local("a").bind("127.0.0.1", 0).tag(ClusterMember.ACCESS_TAG, "dc1").build();
    ConsulCatalogConfig reads =
        ConsulCatalogConfig.builder().maxStale(Duration.ofSeconds(1)).build();
    MirrorConfig shared =
        MirrorConfig.builder("dc1").shared(SharedServices.of(List.of("db"))).build();
    try (ScriptedCatalog server = new ScriptedCatalog();
        GossipNode node = GossipNode.start(gossip);
        ConsulServers servers = ConsulServers.of(ConsulConfig.of(server.address()));
        ConsulCatalog consul = ConsulCatalog.start(servers, reads);
        AgentlessRegistration own =
            AgentlessRegistration.start(servers, RegistrationConfig.of("a", "127.0.0.1"));
        CatalogMirror mirror = CatalogMirror.start(GossipCluster.of(node), own, consul, shared)) {
      server.put("db", 80);
      eventually().until(() -> !node.catalog().lookup("db").isEmpty());

      server.fault(Fault.ISOLATED);
      server.remove("db");
      eventually().until(() -> consul.lookup("db").isUnknown());
      for (int port = 1; port <= 2; port++) { // the second follows all that the mirror did
        node.catalog().register(ServiceInstance.builder("other").port(port).build()).join();
        consul.caughtUp().join();
      }
      assertThat(node.catalog().lookup("db").entries()).hasSize(1);

      server.fault(Fault.NONE);
      eventually().until(() -> node.catalog().lookup("db").isAbsent());
    }
  }
}
