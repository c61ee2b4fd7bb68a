package io.paceline.consul.internal.register;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.json.NodeServicesJson;
import io.paceline.consul.internal.json.ServiceAddressJson;
import io.paceline.consul.internal.json.ServiceJson;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How the catalog differs from what this process wrote. The comparison uses contents instead of
 * indexes, because a check's index does not change when session expiry turns it critical.
 *
 * @param nodeLost whether the node is missing, or was changed externally
 * @param livenessLost whether the liveness check is missing or not passing, if this process
 *     maintains it
 * @param services IDs of services to write again
 * @param checks IDs of checks that are missing or changed
 * @param foreignServices IDs of services on our node that this process has not written
 * @param foreignChecks checks on our node that this process has not written
 */
record Drift(
    boolean nodeLost,
    boolean livenessLost,
    Set<String> services,
    List<String> checks,
    List<String> foreignServices,
    List<CheckJson> foreignChecks) {

  boolean isNone() {
    return !nodeLost
        && !livenessLost
        && services.isEmpty()
        && checks.isEmpty()
        && foreignServices.isEmpty()
        && foreignChecks.isEmpty();
  }

  /** Compares the node, services and checks in the catalog with the ones this process wrote. */
  static Drift between(
      NodeClaim node,
      LivenessCheck liveness,
      Collection<ServiceInstance> writtenServices,
      Collection<CheckJson> writtenChecks,
      NodeServicesJson found,
      List<CheckJson> foundChecks) {
    // Remove our own entries from these two maps as we go, so that only foreign entries remain.
    Map<String, ServiceJson> services = new LinkedHashMap<>(found.services());
    Map<String, CheckJson> checks = new LinkedHashMap<>();
    foundChecks.forEach(check -> checks.put(check.checkId(), check));
    checks.remove(liveness.id());

    Set<String> changedServices = new LinkedHashSet<>();
    for (ServiceInstance instance : writtenServices) {
      if (!sameService(NodeJsonFactory.service(instance), services.remove(instance.id()))) {
        changedServices.add(instance.id());
      }
    }
    List<String> changedChecks = new ArrayList<>();
    for (CheckJson ours : writtenChecks) {
      if (!sameCheck(ours, checks.remove(ours.checkId()))) {
        changedChecks.add(ours.checkId());
        if (!ours.isOfNode()) {
          changedServices.add(ours.serviceId());
        }
      }
    }
    return new Drift(
        !node.matches(found.node()),
        liveness.isLostIn(foundChecks),
        changedServices,
        changedChecks,
        List.copyOf(services.keySet()),
        List.copyOf(checks.values()));
  }

  /** Returns a copy without the foreign items that are about to be overwritten anyway. */
  Drift withoutForeign(Set<String> serviceIds, Set<String> checkIds) {
    return new Drift(
        nodeLost,
        livenessLost,
        services,
        checks,
        foreignServices.stream().filter(id -> !serviceIds.contains(id)).toList(),
        foreignChecks.stream().filter(check -> !checkIds.contains(check.checkId())).toList());
  }

  /** Returns a copy that ignores the state of the liveness check. */
  Drift withoutLiveness() {
    return new Drift(nodeLost, false, services, checks, foreignServices, foreignChecks);
  }

  /**
   * Describes the drift for logging. Includes only IDs, because a foreign check may contain
   * secrets.
   */
  @Override
  public String toString() {
    List<String> parts = new ArrayList<>();
    if (nodeLost) {
      parts.add("the node is missing or changed");
    }
    if (livenessLost) {
      parts.add("its liveness check is missing or not passing");
    }
    addUnlessEmpty(parts, "missing or changed services", services);
    addUnlessEmpty(parts, "missing or changed checks", checks);
    addUnlessEmpty(parts, "unexpected services", foreignServices);
    addUnlessEmpty(
        parts, "unexpected checks", foreignChecks.stream().map(CheckJson::checkId).toList());
    return String.join("; ", parts);
  }

  private static void addUnlessEmpty(List<String> parts, String what, Collection<String> ids) {
    if (!ids.isEmpty()) {
      parts.add(what + " " + ids);
    }
  }

  private static boolean sameCheck(CheckJson ours, @Nullable CheckJson theirs) {
    return theirs != null
        && theirs.status().equals(ours.status())
        && theirs.serviceId().equals(ours.serviceId());
  }

  private static boolean sameService(ServiceJson ours, @Nullable ServiceJson theirs) {
    boolean overridable = Boolean.TRUE.equals(ours.enableTagOverride());
    return theirs != null
        && theirs.service().equals(ours.service())
        && theirs.address().equals(ours.address())
        && requireNonNullElse(theirs.port(), 0).equals(ours.port())
        && overridable == Boolean.TRUE.equals(theirs.enableTagOverride())
        && (overridable || theirs.tags().equals(ours.tags()))
        && theirs.meta().equals(ours.meta())
        && taggedAddresses(theirs).equals(taggedAddresses(ours))
        && Objects.equals(theirs.weights(), ours.weights());
  }

  private static Map<String, ServiceAddressJson> taggedAddresses(ServiceJson service) {
    return requireNonNullElse(service.taggedAddresses(), Map.of());
  }
}
