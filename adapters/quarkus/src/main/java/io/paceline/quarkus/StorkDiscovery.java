package io.paceline.quarkus;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.engine.Balancer;
import io.smallrye.mutiny.Uni;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.ServiceInstance;
import java.util.List;

/** Gives Stork the eligible instances of a service. Each lookup reads the catalog in memory. */
record StorkDiscovery(CalledServices services, String service) implements ServiceDiscovery {
  /**
   * Looks up the instances. If the catalog does not know the service, the lookup fails with an
   * exception that says why.
   */
  @Override
  public Uni<List<ServiceInstance>> getServiceInstances() {
    // Mutiny cancels its future, and other lookups may be waiting for the original.
    return Uni.createFrom()
        .completionStage(() -> services.loaded(service).copy())
        .chain(this::read);
  }

  private Uni<List<ServiceInstance>> read() {
    Balancer chooser = services.choosers().chooser(service);
    if (chooser.selection().isUnknown()) {
      return Uni.createFrom().failure(chooser.noInstance());
    }
    List<ServiceEntry> entries = chooser.selection().entries();
    return Uni.createFrom()
        .item(entries.stream().<ServiceInstance>map(StorkInstance::new).toList());
  }
}
