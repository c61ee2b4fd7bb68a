package io.paceline.dns.mdns;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.concurrent.LoggingScheduler;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.dns.config.MdnsConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.jmdns.ServiceInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that registers what the {@link Browser} finds. It reads the catalog that shows the
 * registry, where the members decide which of them imports an instance. Thread-safe.
 */
public final class Importer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Importer.class);

  private static final long TICK_SECONDS = 5;
  private static final long CLOSE_SECONDS_MAX = 15;

  /** The importer's part of {@code MdnsStatus}. */
  public record Status(List<String> imported, long dropped, long restarts) {
    public static final Status NONE = new Status(List.of(), 0, 0);
  }

  /** Discards the events that JmDNS reports while it is being closed. */
  private final LoggingScheduler loop =
      new LoggingScheduler(new OwnedThreads("paceline-mdns-importer"));

  private final ServiceCatalog catalog;
  private final ServiceRegistry registry;
  private final Supplier<Optional<String>> ownHost;
  private final ImportCandidates imports;
  private final Map<String, ServiceInstance> registered = new LinkedHashMap<>();
  private final Browser browser;
  private final Subscription watch;
  private final AtomicBoolean due = new AtomicBoolean();
  private volatile Status status = Status.NONE;

  public Importer(
      MdnsConfig config,
      String node,
      ServiceCatalog catalog,
      ServiceRegistry registry,
      Supplier<Optional<String>> ownHost) {
    loop.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    this.catalog = catalog;
    this.registry = registry;
    this.ownHost = ownHost;
    imports = new ImportCandidates(node);
    browser = new Browser(config, this::onFound, this::onLost);
    loop.execute(this::recover);
    loop.scheduleWithFixedDelay(this::tick, 0, TICK_SECONDS, TimeUnit.SECONDS);
    List<String> services =
        config.browse().stream().map(type -> type.substring(1, type.indexOf('.'))).toList();
    watch = catalog.watchAll(new LocalWatch(services, this::wake), loop);
  }

  public Status status() {
    return status;
  }

  /** Adopts the imports of an earlier run that were restored from the data directory. */
  private void recover() {
    for (ServiceInstance instance : registry.registrations()) {
      if (ImportCandidates.isImported(instance)) {
        registered.put(instance.id(), instance.toBuilder().node("").build());
      }
    }
    registered.values().forEach(imports::found);
    imports.restart(System.nanoTime());
  }

  /** What came from a catalog is not imported: the copy would outlive the original. */
  private void onFound(ServiceInfo info) {
    String host = info.getServer();
    if (host.startsWith(Publications.ADDRESS_HOST_PREFIX)
        || ownHost.get().filter(host::equalsIgnoreCase).isPresent()) {
      return;
    }
    try {
      DiscoveredInstance.instance(info).ifPresent(each -> loop.execute(() -> imports.found(each)));
      wake();
    } catch (IllegalArgumentException e) {
      log.debug("could not import an instance from mDNS: {}", e.getMessage());
    }
  }

  private void onLost(ServiceInfo info) {
    String id = DiscoveredInstance.id(info);
    loop.execute(() -> imports.lost(id));
    wake();
  }

  /** Coalesces concurrent changes into one reconciliation. */
  private void wake() {
    if (due.compareAndSet(false, true)) {
      loop.execute(
          () -> {
            due.set(false);
            reconcile();
          });
    }
  }

  private void tick() {
    try {
      if (browser.supervise()) {
        imports.restart(System.nanoTime());
      }
      imports.seen().forEach(browser::refresh);
      reconcile();
    } catch (RuntimeException e) {
      log.error("mDNS browsing failed; retrying", e); // an exception would end the schedule
    }
  }

  private void reconcile() {
    if (!loop.isShutdown()) {
      imports.expire(System.nanoTime());
      register(imports.wanted(catalog.snapshot()));
      status = new Status(List.copyOf(registered.keySet()), imports.dropped(), browser.restarts());
    }
  }

  /** Registers and deregisters until exactly these instances are registered. */
  private void register(Map<String, ServiceInstance> wanted) {
    for (String id : List.copyOf(registered.keySet())) {
      if (!wanted.containsKey(id)) {
        registered.remove(id);
        var unused = registry.deregister(id);
      }
    }
    for (ServiceInstance instance : wanted.values()) {
      if (!instance.equals(registered.put(instance.id(), instance))) {
        var unused =
            registry.register(instance).whenComplete((done, failure) -> logFailure(failure));
      }
    }
  }

  private static void logFailure(@Nullable Throwable failure) {
    if (failure != null) {
      log.warn("could not import an instance from mDNS: {}", failure.toString());
    }
  }

  /** Deregisters the imports. Idempotent. */
  @Override
  public void close() {
    watch.close();
    loop.execute(
        () -> {
          loop.shutdown(); // from within, so that no tick can follow
          register(Map.of());
          browser.close();
        });
    try {
      if (!loop.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
        log.warn("timed out waiting for the mDNS browser to stop");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
