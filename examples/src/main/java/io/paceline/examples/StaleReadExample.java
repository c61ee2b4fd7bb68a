package io.paceline.examples;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.ConsulConfig;
import io.paceline.consul.ConsulServers;
import java.time.Duration;
import java.util.UUID;

/**
 * Registers a service with a Consul server, without an agent, and keeps finding it while Consul is
 * down. It needs only {@code consul-agentless}.
 */
public final class StaleReadExample {
  private StaleReadExample() {}

  /** Prints 15 lookups, two seconds apart. */
  public static void main(String[] args) throws Exception {
    System.out.println("Stop Consul after the first lookup: the rest go on, and soon turn stale.");
    // region alone
    String server = System.getenv().getOrDefault("CONSUL_HTTP_ADDR", "localhost:8500");
    var config = ConsulConfig.builder(server).maxStale(Duration.ofSeconds(15)).build();
    String name = "orders-" + UUID.randomUUID(); // no two processes may share a name
    try (var consul = ConsulServers.of(config);
        var node = AgentlessRegistration.start(consul, name)) {
      node.register(ServiceInstance.builder("orders").port(8080).build());
      var catalog = consul.catalog();
      var orders = ServiceChooser.builder(catalog, "orders").build();
      for (int i = 0; i < 15; i++) {
        var instance = orders.await(Duration.ofSeconds(30)); // from memory, even if Consul is down
        System.out.println(instance.uri("http") + " " + catalog.lookup("orders").freshness());
        Thread.sleep(2_000);
      }
    }
    // endregion
  }
}
