package io.paceline.examples;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.ConsulCatalog;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.DeadPeerReaper;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.ReaperConfig;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.gossip.GossipCluster;
import io.paceline.consul.status.ClusterMember;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;

/** Registers directly with Consul's servers and runs until it receives a signal. */
public final class ConsulExample {
  private ConsulExample() {}

  public static void main(String[] args) throws Exception {
    // region register
    ConsulServers servers = ConsulServers.of(ConsulConfig.of("10.0.0.1:8500", "10.0.0.2:8500"));

    AgentlessRegistration registration =
        AgentlessRegistration.start(servers, RegistrationConfig.of("web-1", "10.0.0.5"));
    Runtime.getRuntime().addShutdownHook(new Thread(registration::onInterrupt)); // for SIGTERM
    registration.register(ServiceInstance.builder("web").port(8080).tags("v2").build());

    ConsulCatalog catalog = ConsulCatalog.start(servers, ConsulCatalogConfig.DEFAULT);
    catalog.load("db").thenRun(() -> System.out.println(catalog.lookup("db")));
    // endregion
    reapDeadPeers(servers);
    Thread.currentThread().join();
  }

  private static void reapDeadPeers(ConsulServers servers) throws Exception {
    // region reaper
    GossipNode node =
        GossipNode.start(GossipConfig.lan("web-1").tag(ClusterMember.ACCESS_TAG, "dc1").build());

    DeadPeerReaper.start(servers, ReaperConfig.of("dc1"), GossipCluster.of(node));
    // endregion
    joinPool(servers);
  }

  private static void joinPool(ConsulServers servers) throws Exception {
    // region pool
    GossipNode pooled = GossipNode.start(GossipConfig.lan("web-1").consulLanPool("dc1").build());
    AgentlessRegistration onItsOwnNode =
        AgentlessRegistration.start(
            servers,
            RegistrationConfig.builder(pooled.name(), pooled.address().getHostString())
                .lanPoolNode(pooled.localMember().tags().getOrDefault("id", ""))
                .build());
    // endregion
    Runtime.getRuntime().addShutdownHook(new Thread(onItsOwnNode::onInterrupt));
    onItsOwnNode.register(ServiceInstance.builder("web").port(8080).build());
  }
}
