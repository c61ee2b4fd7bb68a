package io.paceline.quarkus;

import io.paceline.catalog.balancer.ServiceHosts;
import io.paceline.catalog.balancer.adapter.ServiceChoosers;
import java.util.concurrent.CompletableFuture;

/** The choosers that all clients of an application share, and the domains of services. */
record CalledServices(ServiceChoosers choosers, ServiceHosts hosts) {
  /** Completes at once, unless the service has no instance and the catalog expects an answer. */
  CompletableFuture<Void> loaded(String service) {
    return choosers.loaded(service);
  }
}
