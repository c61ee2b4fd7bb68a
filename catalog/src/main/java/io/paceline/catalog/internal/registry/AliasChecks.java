package io.paceline.catalog.internal.registry;

import static java.util.Objects.requireNonNullElseGet;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.probe.CheckSource;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.common.internal.validation.Names;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors the health of each alias check's target (Consul: {@code CheckAlias}). It starts watching
 * the catalog when an alias first targets another node, and stops when no aliases remain. Confined
 * to the timer thread.
 */
final class AliasChecks {
  /** The delay for batching changes. It also throttles aliases that form a cycle. */
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final String nodeName;
  private final Supplier<ServiceCatalog> catalog;
  private final Supplier<RegistryState> local;
  private final CheckScheduler scheduler;

  private final Set<RunningCheck> aliases = new LinkedHashSet<>();

  private @Nullable Subscription watch;
  private boolean due;

  AliasChecks(
      String nodeName,
      Supplier<ServiceCatalog> catalog,
      Supplier<RegistryState> local,
      CheckScheduler scheduler) {
    this.nodeName = nodeName;
    this.catalog = catalog;
    this.local = local;
    this.scheduler = scheduler;
  }

  void onStarted(RunningCheck running) {
    if (running.source() instanceof CheckSource.Alias alias) {
      aliases.add(running);
      if (watch == null && !isLocal(alias)) {
        watch =
            DefaultServiceCatalog.of(catalog.get())
                .watchUnfiltered(_ -> onChange(), scheduler::execute);
      }
      onChange();
    }
  }

  void onStopped(RunningCheck running) {
    aliases.remove(running);
    if (aliases.isEmpty() && watch != null) {
      watch.close();
      watch = null;
    }
  }

  /**
   * Schedules a re-evaluation of all aliases. Also called on local changes, because an agentless
   * client's catalog does not reflect them.
   */
  void onChange() {
    if (!due && !aliases.isEmpty()) {
      due = true;
      scheduler.schedule(DELAY_NANOS, this::evaluateAll);
    }
  }

  private void evaluateAll() {
    due = false;
    aliases.forEach(this::evaluate);
  }

  /**
   * Updates an alias check with its target's health. If the catalog is stale, only critical results
   * are reported. If the catalog is unknown, nothing is reported. A check that receives no result
   * keeps its current status until that status expires.
   */
  void evaluate(RunningCheck running) {
    CheckSource.Alias alias = (CheckSource.Alias) running.source();
    Freshness freshness = isLocal(alias) ? Freshness.CURRENT : catalog.get().snapshot().freshness();
    CheckResult result = result(running);
    if (freshness.isCurrent()
        || (freshness.isStale() && result.status() == HealthStatus.CRITICAL)) {
      running.report(result);
    }
  }

  private CheckResult result(RunningCheck running) {
    CheckSource.Alias alias = (CheckSource.Alias) running.source();
    String node = alias.node().isEmpty() ? nodeName : alias.node();
    String id = alias.serviceId();
    Optional<Stream<CheckReport>> found =
        isLocal(alias)
            ? localChecks(id, running.serviceId(), running.check().id())
            : remoteChecks(node, id);
    String missing =
        id.isEmpty()
            ? "Node " + node + " could not be found"
            : "Service " + id + " could not be found on node " + node;
    return found.map(AliasChecks::worst).orElse(CheckResult.critical(missing));
  }

  private boolean isLocal(CheckSource.Alias alias) {
    return alias.node().isEmpty() || Names.equal(alias.node(), nodeName);
  }

  /**
   * Returns the target's local checks, excluding the alias itself. Otherwise a critical alias would
   * see its own status and never recover.
   */
  private Optional<Stream<CheckReport>> localChecks(String id, String ownKey, String ownCheckId) {
    ServiceTable services = local.get().services();
    if (!id.isEmpty() && services.get(id) == null) {
      return Optional.empty();
    }
    List<CheckReport> checks = new ArrayList<>();
    for (String key : List.of(RegisteredService.NODE, id)) {
      ServiceInstance instance =
          requireNonNullElseGet(services.get(key), DefaultRegisteredService::node).instance();
      checks.addAll(
          (key.equals(ownKey)
                  ? InstanceBuilder.from(instance).removeCheckReport(ownCheckId).build()
                  : instance)
              .checks());
    }
    return Optional.of(checks.stream());
  }

  private Optional<Stream<CheckReport>> remoteChecks(String node, String id) {
    CatalogSnapshot snapshot = catalog.get().snapshot();
    String asListed = snapshot.node(node).map(NodeEntry::name).orElse(node);
    Stream<ServiceInstance> atNode =
        SnapshotBuilder.instancesAt(snapshot, asListed).stream().map(ServiceEntry::instance);
    if (!id.isEmpty()) {
      return atNode.filter(i -> i.id().equals(id)).findFirst().map(i -> i.checks().stream());
    }
    Stream<CheckReport> copies =
        atNode.flatMap(i -> i.checks().stream()).filter(CheckReport::isNodeCheck);
    return snapshot.node(node).map(known -> Stream.concat(known.checks().stream(), copies));
  }

  private static CheckResult worst(Stream<CheckReport> checks) {
    return checks
        .filter(check -> check.status() != HealthStatus.PASSING)
        .max(Comparator.comparing(CheckReport::status))
        .map(
            check ->
                CheckResult.of(
                    check.status(),
                    "Aliased check \"" + check.name() + "\" failing: " + check.output()))
        .orElse(CheckResult.passing("All checks passing."));
  }
}
