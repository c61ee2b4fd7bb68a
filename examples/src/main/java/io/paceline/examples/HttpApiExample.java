package io.paceline.examples;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.http.HttpApi;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpReply;
import java.io.IOException;
import java.util.Map;

/** Calls Consul's HTTP API in process, without a socket. */
public final class HttpApiExample {
  private HttpApiExample() {}

  public static void main(String[] args) throws IOException {
    try (GossipNode node =
        GossipNode.start(GossipConfig.lan("node-1").bind("127.0.0.1", 0).build())) {
      node.catalog().register(ServiceInstance.builder("web").port(8080).build()).join();
      printInstances(node.catalog(), node.catalog());
    }
  }

  private static void printInstances(ServiceCatalog catalog, ServiceRegistry registry) {
    // region api
    HttpApi api = HttpApi.builder(catalog, registry, "node-1").datacenter("dc1").build();

    HttpCall call = HttpCall.of("GET", "/v1/health/service/web", "", Map.of(), Bytes.EMPTY);
    HttpReply reply = api.handle(call).toCompletableFuture().join();
    System.out.println(reply.body().utf8());
    // endregion
  }
}
