package io.paceline.examples;

import io.paceline.Paceline;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** One DNS server answers for a local service and for one that only Consul has. */
public final class ConsulDnsExample {
  private ConsulDnsExample() {}

  /**
   * Resolves both services, and prints their ports.
   *
   * @param args the HTTP addresses of Consul's servers
   */
  public static void main(String[] args) throws Exception {
    try (Paceline paceline = Paceline.builder().bind("127.0.0.1:0").dns(0).consul(args).start()) {
      paceline.register("web", 8080);
      InetSocketAddress dns = paceline.dns().orElseThrow().address();
      for (String service : List.of("web", "db")) {
        paceline.service(service).await(Duration.ofMinutes(1));
        String name = service + ".service.consul";
        System.out.println(name + " " + new SrvQuery(dns, name).ports());
      }
    }
  }
}
