package io.paceline.benchmarks.dns;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Runs the members that register and update services for the DNS benchmark, until the process is
 * killed. Member n owns instance n of every service. The arguments are the gossip address of the
 * agent under test, the service count, the instances per service, and the changes per second.
 */
public final class Owners {
  private static final int ADDRESSES_PER_NET = 250;

  private final int services;
  private final List<GossipNode> nodes = new ArrayList<>();
  private int changed;

  private Owners(String seed, int services, int instances) throws IOException {
    this.services = services;
    for (int i = 0; i < instances; i++) {
      GossipConfig config = GossipConfig.lan("owner-" + i).bind("127.0.0.1", 0).build();
      nodes.add(DefaultGossipNode.start(config));
      CompletableFuture<?>[] registered = new CompletableFuture<?>[services];
      for (int service = 0; service < services; service++) {
        registered[service] = register(service, i, 8080);
      }
      CompletableFuture.allOf(registered).join();
    }
    // Join after registering, so that each member sends all its services in one batch.
    nodes.forEach(node -> node.join(List.of(seed)).join());
  }

  /** Starts the members and keeps updating their services. */
  public static void main(String[] args) throws IOException {
    Owners owners = new Owners(args[0], Integer.parseInt(args[1]), Integer.parseInt(args[2]));
    int changes = Integer.parseInt(args[3]);
    if (changes > 0) {
      Executors.newSingleThreadScheduledExecutor()
          .scheduleAtFixedRate(owners::change, 0, 1_000_000 / changes, TimeUnit.MICROSECONDS);
    }
  }

  /** Changes the port of the next instance, in round-robin order. */
  private void change() {
    int next = changed++ % (services * nodes.size());
    register(next / nodes.size(), next % nodes.size(), 9000 + changed % 1000);
  }

  private CompletableFuture<Void> register(int service, int node, int port) {
    int number = service * nodes.size() + node;
    return nodes
        .get(node)
        .registry()
        .register(
            ServiceInstance.builder("svc" + service).address(address(number)).port(port).build());
  }

  /** Returns an instance's IP address, matching the zone that the other DNS servers load. */
  private static String address(int number) {
    int net = number / ADDRESSES_PER_NET;
    return "10.%d.%d.%d"
        .formatted(
            net / ADDRESSES_PER_NET, net % ADDRESSES_PER_NET, number % ADDRESSES_PER_NET + 1);
  }
}
