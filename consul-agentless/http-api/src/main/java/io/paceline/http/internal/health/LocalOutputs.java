package io.paceline.http.internal.health;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.common.internal.validation.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An immutable snapshot of the latest output from this agent's checks. The catalogs can't supply
 * this, because output takes up to 5 minutes to reach the gossip catalog and is never written to
 * Consul.
 */
final class LocalOutputs {
  private final String self;
  private final List<ServiceInstance> registrations;
  private final Map<String, Map<String, List<CheckReport>>> byService = new TreeMap<>(Names.ORDER);

  LocalOutputs(String self, List<ServiceInstance> registrations) {
    this.self = self;
    this.registrations = registrations;
    for (ServiceInstance instance : registrations) {
      if (!instance.checks().isEmpty()) {
        byService
            .computeIfAbsent(instance.service(), name -> new HashMap<>())
            .put(instance.id(), instance.checks());
      }
    }
  }

  /** Returns a snapshot for the given registrations, or this instance if they have not changed. */
  @SuppressWarnings("ReferenceEquality") // the registry returns the same list until it changes
  LocalOutputs updated(List<ServiceInstance> current) {
    return current == registrations ? this : new LocalOutputs(self, current);
  }

  /** Returns the check results for a service's local instances, keyed by instance ID. */
  Map<String, List<CheckReport>> of(String service) {
    return byService.getOrDefault(service, Map.of());
  }

  /**
   * Replaces the check's output with the latest local output, if the local result has the same
   * status.
   */
  CheckReport newest(ServiceEntry entry, CheckReport check) {
    if (!MemberNode.isOf(self, entry.node())) {
      return check;
    }
    ServiceInstance instance = entry.instance();
    for (CheckReport local : of(instance.service()).getOrDefault(instance.id(), List.of())) {
      String idInConsul = instance.id() + ":" + local.id();
      if (local.status() == check.status()
          && (check.id().equals(local.id()) || check.id().equals(idInConsul))) {
        return check.toBuilder().output(local.output()).build();
      }
    }
    return check;
  }
}
