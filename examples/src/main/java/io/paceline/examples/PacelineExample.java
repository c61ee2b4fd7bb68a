package io.paceline.examples;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.dns.config.DnsConfig;
import io.paceline.gossip.GossipConfig;

/** A member with gossip and DNS, which {@link Paceline} connects, starts and closes. */
public final class PacelineExample {
  private PacelineExample() {}

  /**
   * Answers on 127.0.0.1:8600.
   *
   * @param args seeds, {@code HOST} or {@code HOST:PORT}
   */
  public static void main(String[] args) throws Exception {
    // region member
    GossipConfig gossip = GossipConfig.lan("web-1").bind("127.0.0.1", 7946).seeds(args).build();
    DnsConfig dns = DnsConfig.builder().build();
    try (Paceline member = Paceline.builder().gossip(gossip).dns(dns).start()) {
      member.registry().register(ServiceInstance.builder("web").port(8080).build()).join();
      System.out.println("dig @127.0.0.1 -p 8600 web.service.consul SRV");
      Thread.currentThread().join(); // until the process is stopped
    }
    // endregion
  }
}
