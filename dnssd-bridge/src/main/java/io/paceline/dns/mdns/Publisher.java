package io.paceline.dns.mdns;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.dns.config.MdnsConfig;
import io.paceline.dns.mdns.Publications.LocalNode;
import io.paceline.dns.records.IpAddress;
import io.paceline.ratelimit.TokenBucket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;

/** The thread that runs the responders of all links and feeds them the catalog. Thread-safe. */
public final class Publisher implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Publisher.class);

  /** Java has no notification of changed interfaces. */
  private static final long POLL_MILLIS = 2_000;

  /** Each pass covers all publications, so a burst of changes is taken in a few batches. */
  private static final long PUBLISH_INTERVAL_MILLIS = 50;

  private static final long CLOSE_MILLIS_MAX = 15_000;

  private final MdnsConfig config;
  private final String node;
  private final Name host;
  private final ServiceCatalog members;
  private final ServiceCatalog catalog;
  private final long startNanos = System.nanoTime();
  private final Selector selector;
  private final List<MdnsLink> links = new ArrayList<>();
  private final List<Subscription> watches = new ArrayList<>();
  private final OwnedThreads thread = new OwnedThreads("paceline-mdns-responder");

  private volatile boolean changed;
  private volatile boolean closed;
  private volatile Map<String, String> rejected = Map.of();

  // owned by the thread
  private final TokenBucket failureLogs = TokenBucket.onePer(Duration.ofMinutes(1));
  private long nextPoll;
  private long nextPublish;

  /**
   * Starts the thread.
   *
   * @param members has the current address of the node
   * @param catalog has the instances to publish
   */
  public Publisher(MdnsConfig config, String node, ServiceCatalog members, ServiceCatalog catalog) {
    this.config = config;
    this.node = node;
    this.host = Publications.hostName(config, node);
    this.members = members;
    this.catalog = catalog;
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("could not start the mDNS responder", e);
    }
    links.add(new MdnsLink(config.address(), selector, this::now));
    config.otherLinks().forEach(address -> links.add(new MdnsLink(address, selector, this::now)));
    // Consul's catalog may follow only the services that are watched by name.
    Publications.services(config)
        .forEach(service -> watches.add(catalog.watch(service, event -> {})));
    watches.add(catalog.watchAll(new LocalWatch(Publications.services(config), this::onChange)));
    thread.newThread(this::run).start();
  }

  /** This host's name on the first link that has one. */
  public Optional<String> hostName() {

    return links.stream()
        .flatMap(link -> Stream.ofNullable(link.established().get(host)))
        .map(Name::toString)
        .findFirst();
  }

  /** The instance names on all links. */
  public List<String> published() {
    return links.stream()
        .flatMap(link -> link.established().values().stream())
        .distinct()
        .filter(name -> !Publication.isHost(name))
        .map(Publication::firstLabel)
        .toList();
  }

  /** The IDs of the instances that cannot be published. */
  public List<String> rejected() {
    return List.copyOf(rejected.keySet());
  }

  private void onChange() {
    changed = true;
    selector.wakeup();
  }

  private long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  private void run() {
    try (selector) {
      long deadline = 0;
      while (!closed) {
        try {
          // Packets come first, so that a conflict that arrived during a pause is not missed.
          selector.select(
              key -> ((Runnable) key.attachment()).run(), Math.max(1, deadline - now()));
          deadline = runTimers();
        } catch (RuntimeException | Error e) {
          deadline = now() + POLL_MILLIS;
          if (failureLogs.tryTake(System.nanoTime())) {
            log.error("the mDNS responder failed; continuing", e);
          }
        }
      }
    } catch (IOException e) {
      log.error("could not wait for mDNS packets; publishing ends", e);
    } finally {
      links.forEach(MdnsLink::close);
    }
  }

  /** Returns the time of the next timer. */
  private long runTimers() {
    boolean newAddresses = false;
    if (now() >= nextPoll) {
      nextPoll = now() + POLL_MILLIS;
      Set<String> used = new HashSet<>();
      for (MdnsLink link : links) {
        newAddresses |= link.poll(used);
      }
    }
    if (newAddresses || (changed && now() >= nextPublish)) {
      changed = false;
      publish();
      nextPublish = now() + PUBLISH_INTERVAL_MILLIS;
    }
    long deadline = changed ? Math.min(nextPoll, nextPublish) : nextPoll;
    for (MdnsLink link : links) {
      deadline = Math.min(deadline, link.runTimers());
    }
    return deadline;
  }

  private void publish() {
    CatalogSnapshot snapshot = catalog.snapshot();
    IpAddress address =
        members.snapshot().node(node).map(own -> IpAddress.parse(own.address())).orElse(null);
    var local = new LocalNode(node, address, host);
    Set<Bytes> hostAddresses = new HashSet<>();
    links.forEach(link -> link.addresses().forEach(own -> hostAddresses.add(own.ip().bytes())));
    Map<String, String> reasons = new LinkedHashMap<>();
    for (MdnsLink link : links) {
      if (!link.addresses().isEmpty()) {
        Publications wanted = new Publications(config, local, link.addresses(), snapshot);
        link.publish(wanted.all(), hostAddresses);
        reasons.putAll(wanted.rejected());
      }
    }
    reasons.forEach(
        (id, reason) -> {
          if (!reason.equals(rejected.get(id))) {
            log.warn("could not publish instance {} by mDNS: {}", id, reason);
          }
        });
    rejected = reasons;
  }

  /** Returns when the goodbyes are sent. Idempotent. */
  @Override
  public void close() {
    watches.forEach(Subscription::close);
    closed = true;
    selector.wakeup();
    thread.join(Duration.ofMillis(CLOSE_MILLIS_MAX));
  }
}
