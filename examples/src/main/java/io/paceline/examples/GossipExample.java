package io.paceline.examples;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.gossip.GossipNode;
import java.time.Duration;
import java.util.List;

/** Two members form a cluster, and one finds the other's service. Needs only gossip-core. */
public final class GossipExample {
  private GossipExample() {}

  public static void main(String[] args) throws Exception {
    // region alone
    try (GossipNode a = GossipNode.builder("a").bind("127.0.0.1:0").start();
        GossipNode b = GossipNode.builder("b").bind("127.0.0.1:0").start()) {
      b.join(List.of("127.0.0.1:" + a.address().getPort())).get();
      b.members().forEach(member -> System.out.println(member.name() + " is " + member.status()));

      a.registry().register(ServiceInstance.builder("orders").port(8080).build()).get();
      ServiceChooser chooser = ServiceChooser.builder(b.catalog(), "orders").build();
      ServiceEntry orders = chooser.await(Duration.ofSeconds(30));
      System.out.println("b found orders at " + orders.uri("http"));
    }
    // endregion
  }
}
