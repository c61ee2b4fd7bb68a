package io.paceline.examples;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.ConsulCatalog;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.dns.DnsServer;
import io.paceline.dns.config.DnsConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** All three libraries: the DNS server works with gossip's catalog and with Consul's. */
public final class ConsulDnsExample {
  private ConsulDnsExample() {}

  /**
   * Resolves one service of each catalog, and prints its ports.
   *
   * @param args the HTTP addresses of Consul's servers
   */
  public static void main(String[] args) throws IOException {
    try (GossipNode node =
        GossipNode.start(GossipConfig.lan("web-1").bind("127.0.0.1", 0).build())) {
      node.catalog().register(ServiceInstance.builder("web").port(8080).build()).join();
      resolve(node.catalog(), "web.service.consul");
    }
    try (ConsulServers servers = ConsulServers.of(ConsulConfig.of(args));
        ConsulCatalog catalog =
            ConsulCatalog.start(servers, ConsulCatalogConfig.builder().services("db").build())) {
      catalog.ready().join();
      resolve(catalog, "db.service.consul");
    }
  }

  private static void resolve(ServiceCatalog catalog, String name) throws IOException {
    DnsConfig config =
        DnsConfig.builder()
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .build();
    try (DnsServer server = DnsServer.start(config, catalog)) {
      System.out.println(name + " " + new SrvQuery(server.address(), name).ports());
    }
  }
}
