package io.paceline.examples;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import io.paceline.consul.ecwid.AgentlessConsul;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;

/** Code that was written for Ecwid's {@link ConsulClient} runs without a Consul agent. */
public final class EcwidExample {
  private EcwidExample() {}

  /** Registers a service and reads it back. It is deregistered when the JVM exits. */
  public static void main(String[] args) {
    requireConsul();
    // region migration
    String server = System.getenv().getOrDefault("CONSUL_HTTP_ADDR", "localhost:8500");
    ConsulClient consul = AgentlessConsul.client(server); // was: new ConsulClient("localhost")

    NewService billing = new NewService();
    billing.setName("billing");
    billing.setPort(8080);
    consul.agentServiceRegister(billing); // written to the catalog, and kept there

    // The leader answers this read, or any server while Consul has no leader.
    var request = HealthServicesRequest.newBuilder().setPassing(true);
    var response = consul.getHealthServices("billing", request.build());
    // endregion
    while (response.getValue().isEmpty()) {
      System.out.println("Waiting for the registration to reach Consul's catalog.");
      request.setQueryParams(new QueryParams(10, response.getConsulIndex())); // a blocking query
      response = consul.getHealthServices("billing", request.build());
    }
    for (var instance : response.getValue()) {
      String address = instance.getNode().getAddress() + ":" + instance.getService().getPort();
      System.out.println("billing is at " + address + " on node " + instance.getNode().getNode());
    }
  }

  /** Exits with a hint if Consul isn't running. The library itself would keep retrying. */
  private static void requireConsul() {
    String address = System.getenv().getOrDefault("CONSUL_HTTP_ADDR", "localhost:8500");
    URI server = URI.create(address.contains("://") ? address : "http://" + address);
    try {
      if (server.getPort() > 0) {
        new Socket(server.getHost(), server.getPort()).close();
      }
    } catch (IOException e) {
      System.err.printf(
          "This example needs Consul at %s:%s: run `consul agent -dev`, or set CONSUL_HTTP_ADDR.%n",
          server.getHost(), server.getPort());
      System.exit(1);
    }
  }
}
