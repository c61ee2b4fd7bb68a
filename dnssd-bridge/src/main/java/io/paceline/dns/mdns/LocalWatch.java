package io.paceline.dns.mdns;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceView;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reports changes to the given services in the local datacenter. An ordinary service watch would
 * miss these changes during a failover. Called by one thread at a time.
 */
final class LocalWatch implements Consumer<CatalogSnapshot> {
  private final Collection<String> services;
  private final Runnable onChange;
  private List<ServiceView> last = List.of();

  LocalWatch(Collection<String> services, Runnable onChange) {
    this.services = services;
    this.onChange = onChange;
  }

  @Override
  public void accept(CatalogSnapshot snapshot) {
    List<ServiceView> views = services.stream().map(snapshot::service).toList();
    if (!views.equals(last)) {
      last = views;
      onChange.run();
    }
  }
}
