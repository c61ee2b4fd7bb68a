package io.paceline.examples;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import java.util.Map;

/** Gossip, DNS and Consul in one program. It runs until Ctrl-C or SIGTERM, and then leaves. */
public final class PacelineExample {
  private PacelineExample() {}

  /** Takes no arguments; the agent's {@code PACELINE_*} variables replace the addresses. */
  public static void main(String[] args) throws Exception {
    try (Paceline paceline =
        Paceline.builder()
            .join("localhost") // gossip: further copies of this program find the first
            .dns(8600)
            .consul("localhost:8500") // the servers; it needs no Consul agent
            .environment() // PACELINE_JOIN, PACELINE_DNS, PACELINE_CONSUL, ...
            .start()) {
      paceline.register(
          ServiceInstance.builder("web").port(8080).attributes(Map.of("path", "/cart")).build());
      int port = paceline.dns().orElseThrow().address().getPort();
      System.out.println("dig @127.0.0.1 -p " + port + " +short _web._tcp.service.consul SRV");
      System.out.println("dig @127.0.0.1 -p " + port + " +short _web._tcp.service.consul TXT");
      Thread.currentThread().join(); // Ctrl-C or SIGTERM leaves gossip and Consul
    }
  }
}
