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
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the registry's imported instances in sync with the {@link Browser}'s results, and reports
 * which services are not fully imported. Times are in milliseconds since startup. Confined to a
 * single thread, except for {@link #dropped}.
 */
final class Importer {
  private static final Logger log = LoggerFactory.getLogger(Importer.class);

  /**
   * How long to keep an import restored from a previous run if it is not rediscovered. Matches the
   * usual SRV record TTL.
   */
  static final long RESTORED_MILLIS_MAX = 120_000;

  /**
   * The delay before retrying failed imports. Without it, a full catalog would reject the same
   * instances on every pass.
   */
  private static final long RETRY_MILLIS = 10_000;

  private final Set<String> services;
  private final ServiceCatalog catalog;
  private final OriginRegistry registry;
  private final Consumer<Set<String>> incompleteListener;
  private final ImportCandidates candidates;
  private final RepeatFilter errorLogs = new RepeatFilter();

  /** The IDs of instances imported by a previous run and not yet rediscovered on the link. */
  private final Set<String> restored;

  /** The registry updates from the last pass, which must complete before the next pass. */
  private CompletableFuture<Void> changes = Futures.DONE;

  private Set<String> droppedIds = Set.of();
  private final LongAdder dropped = new LongAdder();
  private long nextRetry;
  private @Nullable Set<String> incomplete;

  /**
   * Creates an importer. The catalog must include the registry's instances, because members use it
   * to decide which of them imports each instance.
   */
  Importer(
      Set<String> services,
      String node,
      ServiceCatalog catalog,
      ManagedRegistry registry,
      Consumer<Set<String>> incompleteListener) {
    this.catalog = catalog;
    this.registry = new OriginRegistry(registry, Origin.Kind.MDNS);
    this.incompleteListener = incompleteListener;
    this.services = services;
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
    if (scan.complete() || now >= RESTORED_MILLIS_MAX) {
      restored.clear();
    }
    Map<DiscoveredInstance, String> failures = new ConcurrentHashMap<>();
    String limit = "the link has more than " + Browser.INSTANCES_MAX + " instances";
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
                  (done, failure) -> {
                    if (failure != null) {
                      failures.put(instance, failure.toString());
                    }
                  }));
    }
    unwanted.keySet().removeAll(restored);
    unwanted.keySet().forEach(id -> started.add(registry.deregister(id)));
    changes =
        CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
            .whenComplete((done, failure) -> report(scan.complete(), failures));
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
   * Reports the result of a pass. Called only once the changes are visible, so that no service is
   * marked complete prematurely. May run on another thread, but always finishes before the next
   * pass.
   */
  private void report(boolean scanComplete, Map<DiscoveredInstance, String> failures) {
    Set<String> missing = new TreeSet<>(scanComplete ? Set.of() : services);
    Set<String> ids = new HashSet<>();
    failures.forEach(
        (instance, reason) -> {
          missing.add(instance.service());
          ids.add(instance.id());
          if (!droppedIds.contains(instance.id())) {
            dropped.increment();
            if (errorLogs.isNew(instance.service(), System.nanoTime())) {
              log.error("could not import {} from mDNS; retrying: {}", instance.id(), reason);
            }
          }
        });
    droppedIds = ids;
    announce(missing);
  }

  private void announce(Set<String> missing) {
    if (!missing.equals(incomplete)) {
      try {
        incompleteListener.accept(missing);
        incomplete = missing;
      } catch (RuntimeException e) {
        if (errorLogs.isNew(e, System.nanoTime())) {
          log.error(
              "could not tell the cluster that mDNS imports of {} are incomplete; retrying",
              missing,
              e);
        }
      }
    }
  }

  /**
   * Deregisters all imports, including pending ones. Also stops reporting services as incomplete,
   * because the node may keep running.
   */
  void close() {
    changes = changes.whenComplete((done, failure) -> announce(Set.of()));
    var unused = registry.deregisterAll();
  }
}
