package io.paceline.dns.internal.mdns;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.RequiredLibraries;
import io.paceline.dns.MdnsConfig;
import io.paceline.dns.internal.mdns.Publications.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.jmdns.JmDNS;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects {@link Publications} and {@link Importer} to an application's JmDNS, as {@link
 * MdnsDriver} connects them to our responder. It has its own thread, because calls to JmDNS block.
 * Thread-safe.
 */
public final class JmdnsDriver implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(JmdnsDriver.class);

  private static final long INTERVAL_MILLIS = 500;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(15);

  private final JmDNS jmdns;
  private final MdnsConfig config;
  private final ServiceCatalog catalog;
  private final LinkAddress address;
  private final LocalNode local;
  private final JmdnsPublisher publisher;
  private final JmdnsBrowser browser;
  private final Importer importer;
  private final Subscription watch;
  private final long startNanos = System.nanoTime();
  private final AtomicBoolean changed = new AtomicBoolean(true);
  private final OwnedThreads thread = new OwnedThreads("paceline-jmdns");
  private final LoggingScheduler executor = new LoggingScheduler(thread);
  private final RepeatFilter failureLogs = new RepeatFilter();

  public JmdnsDriver(
      JmDNS jmdns, MdnsConfig config, String node, ServiceCatalog catalog, ManagedRegistry registry)
      throws IOException {
    RequiredLibraries.of("multicast DNS").requireDnsjava();
    this.jmdns = jmdns;
    this.config = config;
    this.catalog = catalog;
    InetAddress ip = jmdns.getInetAddress();
    NetworkInterface device = NetworkInterface.getByInetAddress(ip);
    address = new LinkAddress(ip, Byte.SIZE * ip.getAddress().length);
    local = new LocalNode(node, Publications.hostName(node), List.of(address.ip()));
    publisher = new JmdnsPublisher(jmdns, local.host());
    importer = new Importer(node, catalog, registry);
    watch = Publications.watch(config, catalog, () -> changed.set(true));
    browser =
        new JmdnsBrowser(
            jmdns, config.browse(), device == null ? List.of(address) : LinkAddress.of(device));
    executor.scheduleWithFixedDelay(this::update, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void update() {
    if (changed.getAndSet(false) || publisher.hasPostponed()) {
      publish();
    }
    if (!config.browse().isEmpty()) {
      browse();
    }
  }

  private void publish() {
    try {
      publisher.publish(new Publications(config, local, List.of(address), catalog.snapshot()));
    } catch (IOException | RuntimeException e) {
      changed.set(true);
      logFailure("publish", e);
    }
  }

  private void browse() {
    long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    try {
      importer.onOwnHost(jmdns.getHostName());
      importer.reconcile(now, browser.scan(now));
    } catch (RuntimeException e) {
      logFailure("browse", e);
    }
  }

  private void logFailure(String action, Exception cause) {
    if (failureLogs.isNew(cause, System.nanoTime())) {
      log.error("could not {} through JmDNS; retrying", action, cause);
    }
  }

  @Override
  public synchronized void close() {
    if (executor.isShutdown()) {
      return;
    }
    watch.close();
    executor.shutdown();
    thread.join(CLOSE_TIMEOUT);
    browser.close();
    if (!config.browse().isEmpty()) {
      importer.close();
    }
    publisher.close();
  }
}
