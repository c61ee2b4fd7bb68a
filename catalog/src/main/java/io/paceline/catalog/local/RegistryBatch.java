package io.paceline.catalog.local;

import io.paceline.catalog.registry.HealthCheck;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Changes that are stored together, each on top of those before it. */
final class RegistryBatch {
  private final String nodeName;
  private final LongSupplier epochMillis;
  private final Map<String, LocalService> services;
  private final Map<String, Optional<LocalService>> changes = new LinkedHashMap<>();
  private final List<RegistryChange<?>> accepted = new ArrayList<>();
  private final RegistryState before;
  private final boolean withResults;

  /**
   * @param withResults whether the services contain results that have not been stored yet
   */
  RegistryBatch(
      String nodeName, LongSupplier epochMillis, RegistryState before, boolean withResults) {
    this.nodeName = nodeName;
    this.epochMillis = epochMillis;
    this.services = new LinkedHashMap<>(before.services());
    this.before = before;
    this.withResults = withResults;
  }

  /** An invalid change has no effect and fails its future. */
  void add(RegistryChange<?> change) {
    Draft draft = new Draft(nodeName, epochMillis, services);
    if (change.applyTo(draft)) {
      accepted.add(change);
      changes.putAll(draft.changed());
      RegistryState.apply(services, draft.changed());
    }
  }

  /** The registry's state after all changes. */
  RegistryState next() {
    return new RegistryState(Collections.unmodifiableMap(services), Map.of());
  }

  Map<String, Optional<LocalService>> changes() {
    return changes;
  }

  /** The services to store and publish: not those that were only registered again. */
  List<String> modified() {
    return changes.keySet().stream().filter(this::isModified).toList();
  }

  private boolean isModified(String key) {
    LocalService old = before.services().get(key);
    LocalService now = services.get(key);
    return old == null
        || now == null
        || !old.instance().equals(now.instance())
        || !definitions(old).equals(definitions(now));
  }

  private static List<Optional<Map<String, String>>> definitions(LocalService service) {
    return service.checks().stream().map(HealthCheck::definition).toList();
  }

  List<RegistryChange<?>> accepted() {
    return accepted;
  }

  boolean withResults() {
    return withResults;
  }

  void succeed() {
    accepted.forEach(RegistryChange::succeed);
  }

  void fail(Throwable cause) {
    accepted.forEach(change -> change.fail(cause));
  }
}
