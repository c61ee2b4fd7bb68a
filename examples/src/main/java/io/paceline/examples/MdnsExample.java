package io.paceline.examples;

import io.paceline.Paceline;
import io.paceline.dns.MdnsBridge;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.gossip.GossipNode;
import java.net.InetAddress;
import java.util.List;

/** Publishes a service by multicast DNS and discovers the printers on the link. */
public final class MdnsExample {
  private MdnsExample() {}

  public static void main(String[] args) throws Exception {
    try (Paceline paceline = Paceline.builder().start()) {
      paceline.register("web", 8080);
      run(paceline.node());
    }
  }

  private static void run(GossipNode node) throws Exception {
    MdnsConfig config =
        MdnsConfig.builder(InetAddress.getByName("192.168.1.5")) // selects the interface
            .publish(List.of("web")) // services of this node to publish
            .browse(List.of("_ipp._tcp")) // service types to import into the catalog
            .build();
    try (MdnsBridge bridge =
        MdnsBridge.start(config, node.name(), node.catalog(), node.registry())) {
      System.out.println(bridge.status());
      Thread.currentThread().join(); // until the process is stopped
    }
  }
}
