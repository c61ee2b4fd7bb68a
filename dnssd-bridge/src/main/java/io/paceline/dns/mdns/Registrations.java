package io.paceline.dns.mdns;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.cluster.GossipCatalog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The imported instances that this node has in the catalog. Not thread-safe. */
final class Registrations {
  private static final Logger log = LoggerFactory.getLogger(Registrations.class);

  private final GossipCatalog catalog;
  private final Map<String, ServiceInstance> registered = new LinkedHashMap<>();

  Registrations(GossipCatalog catalog) {
    this.catalog = catalog;
  }

  /** The imports of an earlier run that were restored from the data directory. */
  List<ServiceInstance> recover() {
    for (ServiceInstance instance : catalog.registrations()) {
      if (ImportCandidates.isImported(instance)) {
        registered.put(instance.id(), instance.toBuilder().node("").build());
      }
    }
    return List.copyOf(registered.values());
  }

  /** Registers and deregisters until exactly these instances are registered. */
  void reconcile(Map<String, ServiceInstance> wanted) {
    for (String id : List.copyOf(registered.keySet())) {
      if (!wanted.containsKey(id)) {
        registered.remove(id);
        var unused = catalog.deregister(id);
      }
    }
    for (ServiceInstance instance : wanted.values()) {
      if (!instance.equals(registered.put(instance.id(), instance))) {
        register(instance);
      }
    }
  }

  List<String> ids() {
    return List.copyOf(registered.keySet());
  }

  private void register(ServiceInstance instance) {
    var unused =
        catalog
            .register(instance)
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    log.warn("could not import an instance from mDNS: {}", failure.toString());
                  }
                });
  }
}
