package io.paceline.benchmarks.consul;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.gossip.GossipCluster;
import io.paceline.consul.reap.DeadPeerReaper;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Members with LAN defaults, each with its own gossip node, connections and registration, as in a
 * process of its own. They run until this process is killed.
 *
 * <pre>
 * Peers clusters SERVERS PREFIX COUNT SIZE WITHOUT   so many clusters; WITHOUT members of each have no access to Consul
 * Peers member SERVERS NAME [SEED]                   one member, of a cluster if there is a seed
 * </pre>
 *
 * Says {@code seed NAME HOST:PORT} for each cluster, and {@code up} when Consul has them all.
 */
public final class ConsulMembers {
  private final String[] servers;
  private final List<CompletableFuture<Void>> registered = new ArrayList<>();

  private ConsulMembers(String servers) {
    this.servers = servers.split(",");
  }

  public static void main(String[] args) throws Exception {
    ConsulMembers peers = new ConsulMembers(args[1]);
    if (args[0].equals("clusters")) {
      int count = Integer.parseInt(args[3]);
      for (int i = 1; i <= count; i++) {
        peers.cluster(args[2] + i, Integer.parseInt(args[4]), Integer.parseInt(args[5]));
      }
    } else {
      peers.member(args[2], true, args.length > 3 ? List.of(args[3]) : List.of());
    }
    CompletableFuture.allOf(peers.registered.toArray(CompletableFuture[]::new)).join();
    System.out.println("up");
    Thread.currentThread().join();
  }

  private void cluster(String name, int size, int without) throws IOException {
    List<String> seed = new ArrayList<>();
    for (int i = 1; i <= size; i++) {
      GossipNode node = member(name + "-" + i, i <= size - without, seed);
      if (seed.isEmpty()) {
        seed.add("127.0.0.1:" + node.address().getPort());
        System.out.println("seed " + name + " " + seed.get(0));
      }
    }
  }

  private GossipNode member(String name, boolean access, List<String> seed) throws IOException {
    GossipConfig.Builder config = GossipConfig.lan(name).bind("127.0.0.1", 0);
    if (access) {
      config.tag(ClusterMember.ACCESS_TAG, "dc1");
    }
    GossipNode node = GossipNode.start(config.seeds(seed.toArray(String[]::new)).build());
    if (access) {
      register(node);
    }
    return node;
  }

  private void register(GossipNode node) {
    ConsulServers own = ConsulServers.of(ConsulConfig.of(servers));
    AgentlessRegistration registration =
        AgentlessRegistration.start(own, RegistrationConfig.of(node.name(), "127.0.0.1"));
    registered.add(
        registration.register(ServiceInstance.builder("web").id(node.name()).port(80).build()));

    registration.unwrap(DeadPeerReaper.class).follow(GossipCluster.of(node), "dc1");
  }
}
