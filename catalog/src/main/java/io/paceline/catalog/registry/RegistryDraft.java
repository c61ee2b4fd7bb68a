package io.paceline.catalog.registry;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * The pending state of a registry during a change. Nothing is published until the whole change is
 * accepted. Only for use within {@link ServiceRegistry#change}.
 */
public final class RegistryDraft {
  private final String nodeName;
  private final LongSupplier epochMillis;
  private final Map<String, RegisteredService> before;

  /** Empty for a service that was removed. */
  private final Map<String, Optional<RegisteredService>> changed = new LinkedHashMap<>();

  /**
   * @param before never changed here
   */
  RegistryDraft(String nodeName, LongSupplier epochMillis, Map<String, RegisteredService> before) {
    this.nodeName = nodeName;
    this.epochMillis = epochMillis;
    this.before = before;
  }

  Map<String, Optional<RegisteredService>> changed() {
    return changed;
  }

  // Reading.

  /** All services in the order of their first registration, without the node. */
  public List<RegisteredService> services() {
    Map<String, RegisteredService> all = new LinkedHashMap<>(before);
    changed.forEach((id, now) -> now.ifPresentOrElse(s -> all.put(id, s), () -> all.remove(id)));
    return all.values().stream().filter(service -> !service.isNode()).toList();
  }

  /** A service by its id, or the node. */
  public Optional<RegisteredService> service(String id) {
    return changed.containsKey(id)
        ? changed.get(id)
        : Optional.ofNullable(before.get(id))
            .or(() -> id.isEmpty() ? Optional.of(RegisteredService.node()) : Optional.empty());
  }

  private RegisteredService require(String id) {
    return service(id)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "this node owns no service with the id \"" + id + "\""));
  }

  private void put(RegisteredService service) {
    changed.put(service.key(), Optional.of(service));
  }

  // Services.

  /** See {@link ServiceRegistry#register(ServiceInstance, List)}. Maintenance mode is preserved. */
  public void register(ServiceInstance instance, List<HealthCheck> checks) {
    String id = instance.id();
    Optional<RegisteredService> old = service(id);
    ServiceInstance described = filledIn(instance, old);
    for (CheckReport check : old.map(s -> s.instance().checks()).orElse(List.of())) {
      if (check.isMaintenance()) {
        described = described.toBuilder().putCheck(check).build();
      }
    }
    RegisteredService base =
        new RegisteredService(
            id,
            old.map(RegisteredService::instance).orElse(described),
            old.map(RegisteredService::checks).orElse(List.of()),
            false);
    put(base.with(described, checks));
  }

  /**
   * Fills in the node's name and the start of the warm-up. The warm-up starts now, unless the
   * service was already registered in this run. A stored start time is ignored, because the process
   * is cold.
   */
  private ServiceInstance filledIn(ServiceInstance instance, Optional<RegisteredService> old) {
    ServiceInstance.Builder ours = instance.toBuilder().node(nodeName);
    if (!instance.warmUp().isZero() && instance.startedAt().isEmpty()) {
      Instant start =
          old.filter(service -> !service.restored())
              .flatMap(service -> service.instance().startedAt())
              .orElseGet(() -> Instant.ofEpochMilli(epochMillis.getAsLong()));
      ours.startedAt(start);
    }
    return ours.build();
  }

  /** See {@link ServiceRegistry#update}. */
  public void update(String id, UnaryOperator<ServiceInstance> change) {
    RegisteredService old = require(id);
    ServiceInstance changedInstance = change.apply(old.instance());
    if (!changedInstance.id().equals(old.instance().id())) {
      throw new IllegalArgumentException(
          "service \"%s\" must keep its id, not become \"%s\"".formatted(id, changedInstance.id()));
    }
    if (changedInstance.node().isEmpty() && !old.isNode()) {
      changedInstance = changedInstance.toBuilder().node(nodeName).build();
    }
    put(old.with(changedInstance, old.checks()));
  }

  /** See {@link ServiceRegistry#deregister}. */
  public boolean deregister(String id) {
    boolean existed = !id.isEmpty() && service(id).isPresent();
    if (existed) {
      changed.put(id, Optional.empty());
    }
    return existed;
  }

  // Checks and maintenance; of a service, or of the node.

  /** Adds a check, or replaces the check with the same id. */
  public void putCheck(String serviceId, HealthCheck check) {
    RegisteredService old = require(serviceId);
    List<HealthCheck> checks = new ArrayList<>(old.checks());
    checks.replaceAll(known -> known.id().equals(check.id()) ? check : known);
    if (!checks.contains(check)) {
      checks.add(check);
    }
    put(old.with(old.instance(), checks));
  }

  /** Removes a local check; returns whether it existed. */
  public boolean removeCheck(String serviceId, String checkId) {
    Optional<RegisteredService> old = service(serviceId);
    List<HealthCheck> checks =
        new ArrayList<>(old.map(RegisteredService::checks).orElse(List.of()));
    boolean existed = checks.removeIf(check -> check.id().equals(checkId));
    if (existed) {
      old.ifPresent(service -> put(service.with(service.instance(), checks)));
    }
    return existed;
  }

  /**
   * Begins maintenance: the service, or all services of the node, are critical until {@link
   * #endMaintenance}, also those that are registered later.
   *
   * @param reason shown to operators; empty for none
   */
  public void beginMaintenance(String serviceId, String reason) {
    put(require(serviceId).inMaintenance(reason));
  }

  /** Ends maintenance; nothing happens if there is none. */
  public void endMaintenance(String serviceId) {
    put(require(serviceId).withoutMaintenance());
  }
}
