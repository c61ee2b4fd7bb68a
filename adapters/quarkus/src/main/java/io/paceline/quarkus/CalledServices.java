package io.paceline.quarkus;

import io.paceline.catalog.balancer.ServiceHosts;
import io.paceline.catalog.balancer.adapter.ServiceChoosers;
import java.util.concurrent.CompletableFuture;

/** The choosers and host mappings shared by all clients in an application. */
record CalledServices(ServiceChoosers choosers, ServiceHosts hosts) {
  /**
   * Returns a future that completes immediately unless the service has no instances yet and is
   * still loading.
   */
  CompletableFuture<Void> loaded(String service) {
    return choosers.loaded(service);
  }
}
