package io.paceline.consul;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.paceline.service.CatalogSnapshot;
import io.paceline.service.ServiceCatalog;
import io.paceline.service.ServiceCatalog.ServiceListener;
import io.paceline.service.ServiceCatalog.Subscription;
import io.paceline.service.ServiceView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consul's catalog as a {@link ServiceCatalog}. It follows services by blocking queries and answers
 * from memory, so what was known is served on while no server can be reached; {@link #freshness}
 * tells how far behind that may be.
 *
 * <p>It shows the services that it follows: those of its configuration, those that are watched, and
 * for a while those that were looked up. The first lookup of another one finds nothing and starts
 * to follow it; use {@link #fetch} where that will not do, or {@code followAll}.
 *
 * <p>Up to 32 services have a query and a thread each. With more, or with {@code followAll}, one
 * query follows the whole datacenter until the catalog is closed.
 *
 * <p>Safe for use by many threads; no method blocks.
 */
public final class ConsulCatalog implements ServiceCatalog, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ConsulCatalog.class);

  /** Each takes one of the 200 connections that a server allows a client. */
  static final int SINGLE_QUERIES_MAX = 32;

  private final ConsulServers servers;
  private final CatalogConfig config;
  private final ConsulNames names;
  private final SnapshotPublisher publisher = new SnapshotPublisher();

  private final ReconnectJitter jitter;

  /** Followed because they are configured or watched. */
  private final Map<String, Pinned> pinned = new ConcurrentHashMap<>();

  /** Followed because they were looked up recently. */
  private final Cache<String, QueryFollower> lookedUp;

  /** Replaces all other followers with its first result. */
  private final QueryFollower all;

  private final AtomicBoolean followingAll = new AtomicBoolean();
  private volatile boolean closed;

  /** A follower and the number of its users. */
  private record Pinned(QueryFollower follower, int wanted) {}

  private ConsulCatalog(ConsulServers servers, CatalogConfig config, ServiceNameStore store) {
    this.servers = servers;
    this.config = config;
    this.names = new ConsulNames(store);

    this.jitter = new ReconnectJitter(servers.random());
    this.lookedUp =
        Caffeine.newBuilder()
            .expireAfterAccess(config.idle())
            .scheduler(Scheduler.systemScheduler())
            .<String, QueryFollower>evictionListener(
                (name, follower, cause) -> end(name, follower, cause))
            .build();
    this.all =
        new QueryFollower(servers, config, new AllServices(servers, publisher, names), jitter);
  }

  /** Begins to follow. The servers stay the caller's to close, after this. */
  public static ConsulCatalog start(ConsulServers servers, CatalogConfig config) {
    return start(servers, config, ServiceNameStore.NONE);
  }

  /**
   * The same for a process that is restarted.
   *
   * @param store where the names of all services are kept, if they are all followed
   */
  public static ConsulCatalog start(
      ConsulServers servers, CatalogConfig config, ServiceNameStore store) {
    ConsulCatalog catalog = new ConsulCatalog(servers, config, store);
    if (config.followAll()) {
      catalog.followAll();
    }
    config.services().forEach(catalog::follow);
    return catalog;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return publisher.current();
  }

  /** Empty until the first response for this service has arrived; see {@link #fetch}. */
  @Override
  public ServiceView lookup(String service) {
    follower(service);
    return snapshot().service(service);
  }

  /** The view of a service as soon as there has been an answer; at once if it is followed. */
  public CompletableFuture<ServiceView> fetch(String service) {
    return closed
        ? CompletableFuture.failedFuture(new IllegalStateException("the catalog is closed"))
        : follower(service).first().thenApply(done -> snapshot().service(service));
  }

  /** How far behind a service's view may be; one that is not followed is not known. */
  public Freshness freshness(String service) {
    Pinned entry = pinned.get(key(service));
    QueryFollower follower = entry != null ? entry.follower() : lookedUp.asMap().get(key(service));
    if (follower == null && followingAll.get()) {
      return all.freshness();
    }
    return follower != null
        ? follower.freshness()
        : new Freshness(false, Duration.ZERO, true, Optional.of("not followed"));
  }

  /** That of the followed service which is furthest behind. */
  @Override
  public Duration staleness() {
    return Stream.concat(singles(), followingAll.get() ? Stream.of(all) : Stream.empty())
        .map(QueryFollower::freshness)
        .filter(Freshness::stale)
        .map(Freshness::age)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** Whether it knows the names of all services. */
  boolean followsAll() {
    return config.followAll();
  }

  /** Which names are Consul's; nothing is known of it unless all services are followed. */
  ConsulNames names() {
    return names;
  }

  /**
   * Follows a service until {@link #unfollow}; returns false if the query for all services covers
   * it.
   */
  private boolean follow(String service) {
    if (follower(service) == all) {
      return false;
    }
    pinned.compute(
        key(service),
        (name, entry) -> {
          if (entry != null) {
            return new Pinned(entry.follower(), entry.wanted() + 1);
          }
          QueryFollower known = lookedUp.asMap().remove(name);
          return new Pinned(known != null ? known : newFollower(service), 1);
        });
    return true;
  }

  private void unfollow(String service) {
    pinned.computeIfPresent(
        key(service),
        (name, entry) -> {
          if (entry.wanted() > 1) {
            return new Pinned(entry.follower(), entry.wanted() - 1);
          }
          entry.follower().close();
          publisher.publish(service, List.of());
          return null;
        });
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    AtomicBoolean open = new AtomicBoolean(follow(service));
    Subscription watch = publisher.watches().watch(service, listener, executor);

    return () -> {
      watch.close();
      if (open.getAndSet(false)) {
        unfollow(service);
      }
    };
  }

  /**
   * Follows the whole catalog: the listener is first given the current snapshot, then the newest
   * one whenever there is a newer one and its turn comes; those between are skipped. It widens
   * nothing: what is not followed is not in the snapshots.
   */
  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return publisher.watches().watchAll(listener, executor);
  }

  /** The follower that covers a service; starts one if there is none. */
  private QueryFollower follower(String service) {
    if (closed || all.first().isDone()) {
      return all;
    }
    Pinned entry = pinned.get(key(service));
    QueryFollower known = entry != null ? entry.follower() : lookedUp.getIfPresent(key(service));
    if (known != null) {
      return known;
    }
    if (followingAll.get() || pinned.size() + lookedUp.estimatedSize() >= SINGLE_QUERIES_MAX) {
      followAll();
      return all;
    }
    return lookedUp.get(key(service), name -> newFollower(service));
  }

  private QueryFollower newFollower(String service) {
    return new QueryFollower(servers, config, new OneService(service, servers, publisher), jitter)
        .start();
  }

  private Stream<QueryFollower> singles() {
    return Stream.concat(
        pinned.values().stream().map(Pinned::follower), lookedUp.asMap().values().stream());
  }

  private void followAll() {
    if (!followingAll.getAndSet(true)) {
      all.start().first().thenRun(this::endSingles);
    }
  }

  private void endSingles() {
    for (QueryFollower single : singles().toList()) {
      single.first().complete(null); // a pending fetch is answered from the whole catalog
      single.close();
    }
    pinned.clear();
    lookedUp.invalidateAll();
  }

  private void end(@Nullable String name, @Nullable QueryFollower follower, RemovalCause cause) {
    if (follower != null && name != null) {
      log.debug("service {} is no longer followed: {}", name, cause);
      follower.close();
      publisher.publish(name, List.of());
    }
  }

  /** Names are the same to Consul whatever their letter case. */
  private static String key(String service) {
    return service.toLowerCase(Locale.ROOT);
  }

  /** Stops following; the last snapshot can still be read. */
  @Override
  public void close() {
    closed = true;
    all.close();
    singles().forEach(QueryFollower::close);
    publisher.watches().close();
  }
}
