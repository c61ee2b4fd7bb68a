package io.paceline.dns.internal.mdns;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.registry.OriginRegistry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the registry's imported instances in sync with the {@link Browser}'s results. Times are in
 * milliseconds since startup. Confined to a single thread, except for {@link #dropped}.
 */
final class Importer {
  private static final Logger log = LoggerFactory.getLogger(Importer.class);

  /**
   * How long to keep an import restored from a previous run if it is not rediscovered. Matches the
   * usual SRV record TTL.
   */
  static final long RESTORED_TIMEOUT_MILLIS = 120_000;

  /**
   * The delay before retrying failed imports. Without it, a full catalog would reject the same
   * instances on every pass.
   */
  private static final long RETRY_MILLIS = 10_000;

  private final ServiceCatalog catalog;
  private final OriginRegistry registry;
  private final ImportCandidates candidates;
  private final RepeatFilter errorLogs = new RepeatFilter();

  /** The IDs of instances imported by a previous run and not yet rediscovered on the link. */
  private final Set<String> restored;

  /** The registry updates from the last pass, which must complete before the next pass. */
  private CompletableFuture<Void> changes = Futures.DONE;

  private Set<String> droppedIds = Set.of();
  private final LongAdder dropped = new LongAdder();
  private long nextRetry;

  /**
   * Creates an importer. The catalog must include the registry's instances, because members use it
   * to decide which of them imports each instance.
   */
  Importer(String node, ServiceCatalog catalog, ManagedRegistry registry) {
    this.catalog = catalog;
    this.registry = new OriginRegistry(registry, Origin.Kind.MDNS);
    candidates = new ImportCandidates(node);
    restored = new HashSet<>(imports().keySet());
  }

  /** Returns how many instances could not be imported. */
  long dropped() {
    return dropped.sum();
  }

  /** Records this node's own mDNS host name. */
  void onOwnHost(String host) {
    candidates.addMemberHost(host);
  }

  /** Updates the registry to match the instances found by a scan. */
  void reconcile(long now, Browser.Scan scan) {
    List<DiscoveredInstance> wanted = candidates.select(scan.instances(), catalog.snapshot());
    if (!changes.isDone()) {
      return;
    }
    scan.instances().forEach(instance -> restored.remove(instance.id()));
    if (scan.complete() || now >= RESTORED_TIMEOUT_MILLIS) {
      restored.clear();
    }
    Map<DiscoveredInstance, String> failures = new ConcurrentHashMap<>();
    String limit = "the link has more than " + Browser.MAX_INSTANCES + " instances";
    scan.beyondLimit().forEach(instance -> failures.put(instance, limit));

    List<CompletableFuture<?>> started = new ArrayList<>();
    Map<String, ServiceInstance> unwanted = imports();
    boolean retry = now >= nextRetry;
    if (retry) {
      nextRetry = now + RETRY_MILLIS;
    }
    for (DiscoveredInstance instance : wanted) {
      ServiceInstance present = unwanted.remove(instance.id());
      if (!retry && droppedIds.contains(instance.id())) {
        failures.put(instance, "it failed before");
        continue;
      }
      started.add(
          register(instance, present)
              .whenComplete(
                  (_, failure) -> {
                    if (failure != null) {
                      failures.put(instance, failure.toString());
                    }
                  }));
    }
    unwanted.keySet().removeAll(restored);
    unwanted.keySet().forEach(id -> started.add(registry.deregister(id)));
    changes =
        CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> report(failures));
  }

  private Map<String, ServiceInstance> imports() {
    Map<String, ServiceInstance> imports = new LinkedHashMap<>();
    registry.instances().forEach(instance -> imports.put(instance.id(), instance));
    return imports;
  }

  private CompletableFuture<Void> register(
      DiscoveredInstance discovered, @Nullable ServiceInstance present) {
    try {
      ServiceInstance instance = discovered.toInstance();
      boolean same =
          present != null
              && present.address().equals(instance.address())
              && present.port() == instance.port()
              && Origin.unmarked(present).meta().equals(instance.meta());
      return same ? Futures.DONE : registry.register(instance);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Counts and logs the imports that have newly failed in a pass. May run on another thread, but
   * always finishes before the next pass.
   */
  private void report(Map<DiscoveredInstance, String> failures) {
    Set<String> ids = new HashSet<>();
    failures.forEach(
        (instance, reason) -> {
          ids.add(instance.id());
          if (!droppedIds.contains(instance.id())) {
            dropped.increment();
            if (errorLogs.isNew(instance.service(), System.nanoTime())) {
              log.error("could not import {} from mDNS; retrying: {}", instance.id(), reason);
            }
          }
        });
    droppedIds = ids;
  }

  /** Deregisters all imports, including pending ones. */
  void close() {
    var _ = registry.deregisterAll();
  }
}
