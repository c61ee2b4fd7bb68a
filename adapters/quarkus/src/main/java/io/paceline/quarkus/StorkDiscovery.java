package io.paceline.quarkus;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.adapter.ServiceChoosers;
import io.paceline.catalog.internal.balancer.Balancer;
import io.smallrye.mutiny.Uni;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.ServiceInstance;
import java.util.List;

/** Supplies Stork with a service's eligible instances. Each lookup reads the in-memory catalog. */
record StorkDiscovery(ServiceChoosers choosers, String service) implements ServiceDiscovery {
  /**
   * Looks up the instances. If the catalog does not know the service, the lookup fails with an
   * exception that says why.
   */
  @Override
  public Uni<List<ServiceInstance>> getServiceInstances() {
    // Copy the future, because Mutiny may cancel it while other lookups are still waiting on it.
    return Uni.createFrom()
        .completionStage(() -> choosers.loaded(service).copy())
        .chain(this::read);
  }

  private Uni<List<ServiceInstance>> read() {
    Balancer chooser = choosers.chooser(service);
    if (chooser.selection().isUnknown()) {
      return Uni.createFrom().failure(chooser.noInstance());
    }
    List<ServiceEntry> entries = chooser.selection().entries();
    return Uni.createFrom()
        .item(entries.stream().<ServiceInstance>map(StorkInstance::new).toList());
  }
}
