package io.paceline.consul;

import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceView;
import java.time.Duration;

/** Looks up services in a catalog that loads them on demand. */
final class Lookups {
  private Lookups() {}

  /** Polls a service until its view is current. */
  static ServiceView current(ServiceCatalog catalog, String service) {
    return await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> catalog.lookupRegistered(service), view -> view.freshness().isCurrent());
  }
}
