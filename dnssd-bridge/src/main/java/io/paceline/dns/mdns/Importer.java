package io.paceline.dns.mdns;

import io.paceline.catalog.Subscription;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.GossipCatalog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.jmdns.ServiceInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that registers what the {@link Browser} finds. It reads gossip's catalog, where the
 * members decide which of them imports an instance. Thread-safe.
 */
final class Importer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Importer.class);

  private static final long TICK_SECONDS = 5;
  private static final long CLOSE_SECONDS_MAX = 15;

  /** The importer's part of {@link MdnsStatus}. */
  record Status(List<String> imported, long dropped, long restarts) {
    static final Status NONE = new Status(List.of(), 0, 0);
  }

  /** Discards the events that JmDNS reports while it is being closed. */
  private final ScheduledExecutorService loop =
      new ScheduledThreadPoolExecutor(
          1, new OwnedThreads("paceline-mdns-importer"), new ThreadPoolExecutor.DiscardPolicy());

  private final GossipCatalog catalog;
  private final Supplier<Optional<String>> ownHost;
  private final ImportCandidates imports;
  private final Registrations registrations;
  private final Browser browser;
  private final Subscription watch;
  private final AtomicBoolean due = new AtomicBoolean();
  private volatile Status status = Status.NONE;

  Importer(MdnsConfig config, GossipNode node, Supplier<Optional<String>> ownHost) {
    this.catalog = node.catalog();
    this.ownHost = ownHost;
    imports = new ImportCandidates(node.name());
    registrations = new Registrations(catalog);
    browser = new Browser(config, this::onFound, this::onLost);
    loop.execute(
        () -> {
          registrations.recover().forEach(imports::found);
          imports.restart(System.nanoTime());
        });
    loop.scheduleWithFixedDelay(this::tick, 0, TICK_SECONDS, TimeUnit.SECONDS);
    List<String> services =
        config.browse().stream().map(type -> type.substring(1, type.indexOf('.'))).toList();
    watch = catalog.watchAll(new LocalWatch(services, this::wake), loop);
  }

  Status status() {
    return status;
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
      registrations.reconcile(imports.wanted(catalog.snapshot()));
      status = new Status(registrations.ids(), imports.dropped(), browser.restarts());
    }
  }

  /** Deregisters the imports. Idempotent. */
  @Override
  public void close() {
    watch.close();
    loop.execute(
        () -> {
          loop.shutdown(); // from within, so that no tick can follow
          registrations.reconcile(Map.of());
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
