package io.paceline.examples;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Weights;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.selection.CallAttempt;
import io.paceline.catalog.selection.CallOutcome;
import io.paceline.catalog.selection.Chosen;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;

/** Registers, looks up, calls and drains services. */
public final class CatalogExample {
  private CatalogExample() {}

  /**
   * Registers, looks up, chooses, and leaves.
   *
   * @param args seeds; none to be the first of a cluster
   */
  public static void main(String[] args) throws Exception {
    GossipConfig config = GossipConfig.lan("orders-1").seeds(args).build();
    try (GossipNode node = GossipNode.start(config)) {
      register(node.registry());
      read(node.catalog());
      choose(node);
      drain(node.registry());
    }
  }

  private static void register(ServiceRegistry registry) {
    ServiceInstance orders =
        ServiceInstance.builder("orders")
            .id("orders-1")
            .port(8080)
            .tags("v2")
            .zone("eu-1a")
            .weights(Weights.of(10, 1)) // traffic weights: passing, warning
            .warmUp(Duration.ofMinutes(1)) // the share grows over this time
            .build();
    registry.register(orders).join();

    HealthCheck http =
        HealthCheck.http("http://127.0.0.1:8080/healthz")
            .interval(Duration.ofSeconds(5))
            .timeout(Duration.ofSeconds(1))
            .failuresBeforeCritical(3)
            .deregisterAfter(Duration.ofMinutes(10))
            .build();
    HealthCheck heap =
        HealthCheck.callback(
                () ->
                    Runtime.getRuntime().freeMemory() > 10_000_000
                        ? CheckResult.PASSING
                        : CheckResult.warning("the heap is nearly full"))
            .build();
    HealthCheck ttl = HealthCheck.ttl(Duration.ofSeconds(30)).build();
    registry.register(orders, List.of(http, heap, ttl)).join();

    registry.report("orders-1", "ttl", CheckResult.passing("42 orders done")).join();
  }

  private static void read(ServiceCatalog catalog) {
    // region read
    ServiceView passing =
        catalog.lookup(
            "billing", ServiceFilter.atLeast(HealthStatus.PASSING).and(ServiceFilter.tag("v2")));
    if (passing.isUnknown()) {
      System.out.println("not known yet: " + passing.freshness().reason());
    }
    passing.entries().forEach(b -> System.out.println(b.address() + ":" + b.port()));

    var watch = catalog.watch("billing", event -> System.out.println(event));
    // endregion
    watch.close();
  }

  private static void choose(GossipNode node) throws InterruptedException {
    ServiceChooser billing = node.chooser("billing").zone("eu-1a").build();
    billing.choose().ifPresent(CatalogExample::report);
    try {
      call(billing, HttpClient.newHttpClient(), Duration.ofSeconds(10));
    } catch (IOException e) {
      System.out.println("the call failed: " + e.getMessage());
    }
  }

  private static void call(ServiceChooser billing, HttpClient http, Duration timeout)
      throws IOException, InterruptedException {
    // region call
    HttpResponse<String> response =
        billing.call(
            instance -> {
              HttpRequest.Builder request = HttpRequest.newBuilder(instance.uri("http"));
              return http.send(request.timeout(timeout).build(), BodyHandlers.ofString());
            },
            result -> CallOutcome.ofHttpStatus(result.statusCode()));
    // endregion
    System.out.println(response.body());
  }

  private static void report(Chosen chosen) {
    try (CallAttempt attempt = chosen.begin()) {
      System.out.println("calling " + attempt.entry().address());
      attempt.end(CallOutcome.SUCCESS);
    }
  }

  private static void drain(ServiceRegistry registry) {
    registry.drain("orders-1", Duration.ofSeconds(30)).join(); // peers send it no new work
    // … finish what is under way …
    registry.deregister("orders-1").join();
  }
}
