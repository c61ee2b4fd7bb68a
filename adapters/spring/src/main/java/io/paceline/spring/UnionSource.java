package io.paceline.spring;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.source.ForwardedLookups;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.catalog.internal.source.SnapshotSource;
import io.paceline.catalog.internal.source.SourceListener;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.concurrent.TaskLoop;
import io.paceline.common.internal.validation.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Merges the catalog with the application's other discovery clients, such as Eureka, so that one
 * chooser can balance, eject and retry across both registries.
 *
 * <p>Those clients may block, so a dedicated thread polls them for the services in use. If a poll
 * fails, the last known instances are kept. Thread-safe.
 */
final class UnionSource implements SnapshotSource {
  private static final Logger log = LoggerFactory.getLogger(UnionSource.class);

  /** Limits the polling rate, because the Consul client sends a request for each read. */
  static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /**
   * The maximum number of polled services. A limit is needed because a gateway's clients can
   * request any name. Services without instances also expire sooner.
   */
  static final int MAX_SERVICES = 1_024;

  private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);
  private static final Duration IDLE_TIMEOUT_IF_EMPTY = Duration.ofSeconds(30);

  private final SnapshotSource primary;
  private final List<DiscoveryClient> clients;
  private final String datacenter;
  private final QueryTags tags;
  private final Duration interval;

  private final TaskLoop poller = TaskLoop.start(new OwnedThreads("paceline-registries"));
  private final Map<String, Poll> polls = new ConcurrentHashMap<>();
  private final MemorySource listeners = new MemorySource();
  private final AtomicReference<UnionSnapshot> latest;

  UnionSource(
      SnapshotSource primary,
      List<DiscoveryClient> clients,
      String datacenter,
      QueryTags tags,
      Duration interval) {
    this.primary = primary;
    this.clients = clients;
    this.datacenter = datacenter;
    this.tags = tags;
    this.interval = interval;
    this.latest = new AtomicReference<>(new UnionSnapshot(primary.snapshot(), Map.of(), 0));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a snapshot is replaced only when it changes
  public UnionSnapshot snapshot() {
    UnionSnapshot last = requireNonNull(latest.get());
    return last.primary() == primary.snapshot()
        ? last
        : latest.updateAndGet(
            it -> new UnionSnapshot(primary.snapshot(), it.listings(), it.changes()));
  }

  @Override
  public Subscription subscribe(SourceListener listener) {
    return primary.subscribe(listener).and(listeners.subscribe(listener));
  }

  @Override
  public boolean request(String service) {
    boolean isPending = primary.request(service);
    Poll poll = polls.get(Names.lowerCase(service));
    if (poll == null) {
      if (polls.size() >= MAX_SERVICES || poller.isShutdown() || !Names.isValid(service)) {
        return isPending;
      }
      poll = polls.computeIfAbsent(Names.lowerCase(service), _ -> startPoll(service));
    }
    poll.usedNanos = System.nanoTime();
    return isPending || poll.isFirstRead;
  }

  private Poll startPoll(String service) {
    Poll poll = new Poll(service);
    poller.execute(poll);
    return poll;
  }

  @Override
  public Subscription retain(String service) {
    return primary.retain(service);
  }

  @Override
  public boolean requestAll() {
    return primary.requestAll();
  }

  @Override
  public Subscription retainAll() {
    return primary.retainAll();
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return primary.caughtUp();
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return Optional.empty();
  }

  @Override
  public void requestProbe(ServiceEntry entry) {
    primary.requestProbe(entry);
  }

  /**
   * Stops polling. Later snapshots retain the last polled listings but continue to reflect catalog
   * changes.
   */
  @Override
  public void close() {
    poller.shutdownNow();
  }

  /** Applies a change to the listings. Must be called only on the poller's thread. */
  private void change(Consumer<Map<String, ForeignListing>> change) {
    Map<String, ForeignListing> listings = new HashMap<>(snapshot().listings());
    change.accept(listings);
    latest.updateAndGet(it -> new UnionSnapshot(it.primary(), listings, it.changes() + 1));
  }

  /** Polls one service until it is no longer in use. */
  private final class Poll implements Runnable {
    volatile boolean isFirstRead = true;
    volatile long usedNanos = System.nanoTime();

    private final String service;
    private final String key;
    private ForeignListing listing = new ForeignListing(List.of());
    private boolean isFailing;

    Poll(String service) {
      this.service = service;
      this.key = Names.lowerCase(service);
    }

    @Override
    public void run() {
      Duration idleTimeout = listing.isEmpty() ? IDLE_TIMEOUT_IF_EMPTY : IDLE_TIMEOUT;
      if (System.nanoTime() - usedNanos > idleTimeout.toNanos()) {
        polls.remove(key);
        change(listings -> listings.remove(key));
        return;
      }
      try {
        publish(listing.with(read()));
        isFailing = false;
      } catch (RuntimeException e) {
        onFailure(e);
      } finally {
        isFirstRead = false;
        listeners.notifyListeners();
        poller.schedule(interval.toNanos(), this);
      }
    }

    private List<ForeignInstance> read() {
      List<ForeignInstance> instances = new ArrayList<>();
      for (DiscoveryClient client : clients) {
        for (ServiceInstance listed : client.getInstances(service)) {
          try {
            instances.add(ForeignInstance.of(service, listed, datacenter, tags.of(service)));
          } catch (IllegalArgumentException e) {
            log.debug("ignoring an invalid instance of {}: {}", service, e.getMessage());
          }
        }
      }
      return instances;
    }

    private void publish(ForeignListing next) {
      // Merge eagerly to record which processes have joined, even if the service isn't being
      // called.
      next.addTo(primary.snapshot().service(service));
      if (!next.equals(listing)) {
        listing = next;
        change(listings -> listings.put(key, next));
      }
    }

    private void onFailure(RuntimeException e) {
      if (!isFailing && !poller.isShutdown()) {
        log.warn(
            "could not read {} from another registry; keeping its last instances: {}",
            service,
            e.toString());
      }
      isFailing = true;
    }
  }
}
