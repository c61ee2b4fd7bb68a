package io.paceline.dns.internal.mdns;

import io.netty.util.NetUtil;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.registry.OriginRegistry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.concurrent.FailStop;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.RequiredLibraries;
import io.paceline.dns.MdnsConfig;
import io.paceline.dns.internal.mdns.Publications.LocalNode;
import io.paceline.dns.internal.records.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;

/**
 * Runs the mDNS thread, which owns the sockets of all links. It passes catalog changes to the
 * responders, and browse results from the first link to the importer. A member has one driver,
 * which also publishes its address for the {@code mdns} seed. Thread-safe.
 */
public final class MdnsDriver implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MdnsDriver.class);

  /** The interface polling interval. Java has no notifications for interface changes. */
  private static final long POLL_MILLIS = 2_000;

  /** The minimum time between publish passes, so that bursts of catalog changes are batched. */
  private static final long PUBLISH_INTERVAL_MILLIS = 50;

  /**
   * The scan interval. Record expiry, queries and import updates are delayed by at most this long.
   */
  private static final long SCAN_MILLIS = 1_000;

  /** The delay before a scan, so that a burst of responses causes only one full cache scan. */
  private static final long SCAN_DELAY_MILLIS = 200;

  private static final long CLOSE_TIMEOUT_MILLIS = 15_000;

  private final MdnsConfig config;
  private final String node;
  private final Name host;
  private final DefaultServiceCatalog catalog;
  private final long startNanos = System.nanoTime();
  private final Selector selector;
  private final List<MdnsLink> links = new ArrayList<>();

  /** The links for services. The seed's link comes after them in {@link #links}. */
  private final List<MdnsLink> serviceLinks;

  private final Optional<LinkMembers> members;
  private final Browser browser;
  private final Importer importer;
  private final Subscription watch;
  private final RejectedInstances rejected = new RejectedInstances();
  private final FailStop failStop = new FailStop();
  private final OwnedThreads thread = new OwnedThreads("paceline-mdns");

  private volatile boolean changed;
  private volatile boolean closed;
  private volatile long overflows;

  // Confined to the mDNS thread.
  private final RepeatFilter failureLogs = new RepeatFilter();
  private Optional<InetSocketAddress> advertised = Optional.empty();
  private long nextPoll;
  private long nextPublish;
  private long nextScan;
  private final RepeatFilter overflowLogs = new RepeatFilter();

  /**
   * Starts the mDNS thread on the configured links, or else on the link of the node's address in
   * the catalog.
   *
   * @param catalog a catalog that includes instances from both the local registry and other members
   */
  public static MdnsDriver start(
      MdnsConfig config, String node, DefaultServiceCatalog catalog, ManagedRegistry registry) {
    List<LinkLocator> links = config.links().stream().map(LinkLocator::of).toList();
    return start(config, links, Optional.empty(), node, catalog, registry);
  }

  /**
   * Starts the mDNS thread for a member.
   *
   * @param links replaces the links of the configuration
   * @param members present if the member uses the {@code mdns} seed
   */
  public static MdnsDriver start(
      MdnsConfig config,
      List<LinkLocator> links,
      Optional<LinkMembers> members,
      String node,
      DefaultServiceCatalog catalog,
      ManagedRegistry registry) {
    RequiredLibraries.of("multicast DNS").requireDnsjava();
    if (config.browse().isEmpty()) {
      deregisterImports(registry);
    }
    return new MdnsDriver(config, links, members, node, catalog, registry);
  }

  /** Deregisters instances imported by a previous run. */
  public static void deregisterImports(ManagedRegistry registry) {
    var _ = new OriginRegistry(registry, Origin.Kind.MDNS).deregisterRestored();
  }

  private MdnsDriver(
      MdnsConfig config,
      List<LinkLocator> locators,
      Optional<LinkMembers> members,
      String node,
      DefaultServiceCatalog catalog,
      ManagedRegistry registry) {
    this.config = config;
    this.members = members;
    this.node = node;
    this.host = Publications.hostName(node);
    this.catalog = catalog;
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("could not start the mDNS responder", e);
    }
    locators.forEach(this::addLink);
    if (locators.isEmpty() || members.isPresent()) {
      // This link stays closed while an earlier one has the same interface.
      addLink(LinkLocator.advertised(this::nodeAddress));
    }
    boolean isOnlySeed =
        members.isPresent() && config.publish().isEmpty() && config.browse().isEmpty();
    serviceLinks =
        isOnlySeed ? List.of() : List.copyOf(links.subList(0, Math.max(1, locators.size())));
    browser = new Browser(config.browse(), links.getFirst().outbox());
    importer = new Importer(node, catalog, registry);
    nextScan = config.browse().isEmpty() ? MdnsResponder.NEVER : 0;
    watch = Publications.watch(config, catalog, this::onChange);
    thread.newThread(failStop.guard(this::run)).start();
  }

  private void addLink(LinkLocator locator) {
    MdnsLink.PacketListener browsing = links.isEmpty() ? this::onPacket : (_, _) -> {};
    links.add(new MdnsLink(locator, selector, this::now, browsing));
  }

  private Optional<InetAddress> nodeAddress() {
    return members.isPresent()
        ? advertised.map(InetSocketAddress::getAddress)
        : catalog
            .snapshot()
            .node(node)
            .map(NodeEntry::address)
            .map(NetUtil::createInetAddressFromIpAddressString);
  }

  /** Returns what fails if the mDNS thread ends. */
  public FailStop failStop() {
    return failStop;
  }

  /** Returns this host's mDNS name, taken from the first link where probing has succeeded. */
  public Optional<String> hostName() {
    return links.stream()
        .flatMap(link -> Stream.ofNullable(link.established().get(host)))
        .map(Name::toString)
        .findFirst();
  }

  /** Returns the instance names on all links. */
  public List<String> published() {
    return links.stream()
        .flatMap(link -> link.established().values().stream())
        .distinct()
        .filter(name -> !Publication.isHost(name))
        .map(Publication::firstLabel)
        .toList();
  }

  /** Returns the IDs of the instances that cannot be published. */
  public List<String> rejected() {
    return rejected.ids();
  }

  /** Returns how many instances could not be imported. */
  public long dropped() {
    return importer.dropped();
  }

  /** Returns how many records the browser dropped because its cache was full. */
  public long overflows() {
    return overflows;
  }

  private void onPacket(PacketSource from, MdnsMessage message) {
    if (browser.onMessage(now(), from, message)) {
      nextScan = Math.min(nextScan, now() + SCAN_DELAY_MILLIS);
    }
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
          // Process packets before timers, so that we don't miss a conflict that arrived while this
          // process was paused.
          selector.select(
              key -> ((Runnable) key.attachment()).run(), Math.max(1, deadline - now()));
          deadline = runTimers();
        } catch (OutOfMemoryError _) {
          deadline = now() + POLL_MILLIS; // logging would fail too, and end this thread
          changed = true; // the error may have interrupted a publish pass
        } catch (RuntimeException | Error e) {
          deadline = now() + POLL_MILLIS;
          if (failureLogs.isNew(e, System.nanoTime())) {
            log.error("mDNS failed; continuing", e);
          }
        }
      }
    } catch (IOException e) {
      log.error(
          "could not wait for mDNS packets; publishing and browsing have stopped until this member is restarted",
          e);
    } finally {
      members.ifPresent(LinkMembers::onClosed);
      links.forEach(MdnsLink::close);
      if (!config.browse().isEmpty()) {
        importer.close();
      }
    }
  }

  /** Runs any timers that are due and returns the next deadline. */
  private long runTimers() {
    boolean newAddresses = false;
    if (now() >= nextPoll) {
      nextPoll = now() + POLL_MILLIS;
      Optional<InetSocketAddress> before = advertised;
      advertised = members.map(LinkMembers::advertised);
      newAddresses = !advertised.equals(before);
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
    if (now() >= nextScan) {
      scan();
    }
    long deadline = Math.min(nextScan, changed ? Math.min(nextPoll, nextPublish) : nextPoll);
    for (MdnsLink link : links) {
      deadline = Math.min(deadline, link.runTimers());
    }
    members.ifPresent(seed -> seed.update(advertised.orElseThrow(), links));
    return deadline;
  }

  /**
   * Scans for instances to import. Failures are caught here so that they do not delay the
   * responders.
   */
  private void scan() {
    try {
      hostName().ifPresent(importer::onOwnHost);
      importer.reconcile(now(), browser.scan(now(), links.getFirst().addresses()));
    } catch (RuntimeException e) {
      if (failureLogs.isNew(e, System.nanoTime())) {
        log.error("could not browse by mDNS; retrying", e);
      }
    }
    nextScan = now() + SCAN_MILLIS;
    if (browser.overflows() > overflows && overflowLogs.isNew(System.nanoTime())) {
      log.error(
          "the mDNS record cache is full, so some instances are not imported; browse fewer service types, or look for a host that floods the link");
    }
    overflows = browser.overflows();
  }

  private void publish() {
    CatalogSnapshot snapshot = catalog.snapshot();
    var local = new LocalNode(node, host, addressesOf(serviceLinks));
    Set<Bytes> hostAddresses =
        addressesOf(links).stream().map(IpAddress::bytes).collect(Collectors.toSet());
    Map<String, String> reasons = new LinkedHashMap<>();
    for (MdnsLink link : links) {
      if (!link.addresses().isEmpty()) {
        List<Publication> all = new ArrayList<>();
        if (serviceLinks.contains(link)) {
          Publications wanted = new Publications(config, local, link.addresses(), snapshot);
          all.addAll(wanted.all());
          reasons.putAll(wanted.rejected());
        }
        members.ifPresent(seed -> all.addAll(seed.publications(advertised.orElseThrow(), link)));
        link.publish(all, hostAddresses);
      }
    }
    rejected.update(reasons);
  }

  private static List<IpAddress> addressesOf(List<MdnsLink> links) {
    return links.stream().flatMap(link -> link.addresses().stream()).map(LinkAddress::ip).toList();
  }

  /** Sends goodbye packets and blocks until done. Idempotent. */
  @Override
  public void close() {
    failStop.disarm();
    watch.close();
    closed = true;
    selector.wakeup();
    thread.join(Duration.ofMillis(CLOSE_TIMEOUT_MILLIS));
  }
}
