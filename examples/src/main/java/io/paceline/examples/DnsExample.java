package io.paceline.examples;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.dns.DnsServer;
import io.paceline.dns.config.DnsConfig;

/** A member that serves DNS to the other processes on its host until it receives a signal. */
public final class DnsExample {
  private DnsExample() {}

  /**
   * Answers on 127.0.0.1:8600.
   *
   * @param args seeds, {@code HOST} or {@code HOST:PORT}
   */
  public static void main(String[] args) throws Exception {
    try (Paceline paceline = Paceline.builder().join(args).start()) {
      paceline.register("web", 8080);
      ServiceCatalog catalog = paceline.catalog();
      DnsConfig config = DnsConfig.builder().domain("consul.").datacenter("dc1").build();
      try (DnsServer server = DnsServer.start(config, catalog)) {
        int port = server.address().getPort();
        System.out.println("dig @127.0.0.1 -p " + port + " web.service.consul");
        Thread.currentThread().join(); // until the process is stopped
      }
    }
  }
}
