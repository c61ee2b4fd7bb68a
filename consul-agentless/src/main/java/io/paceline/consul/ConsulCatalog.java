package io.paceline.consul;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceCatalog.ServiceListener;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.concurrent.LoggedTask;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.client.WireRequest;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ServiceNameStore;
import io.paceline.consul.read.AllServices;
import io.paceline.consul.read.ConsulNames;
import io.paceline.consul.read.OneService;
import io.paceline.consul.read.OwnInstances;
import io.paceline.consul.read.QueryFollower;
import io.paceline.consul.read.ReconnectJitter;
import io.paceline.consul.read.SnapshotPublisher;
import io.paceline.consul.status.ReadStatus;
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
 * Consul's catalog as a {@link ServiceCatalog}. It follows services with blocking queries and
 * answers from memory. While no server is reachable, it serves the last known state; see {@link
 * #freshness}.
 *
 * <p>It follows the services that are configured, watched or recently looked up. The first lookup
 * of any other service returns nothing and starts following it. To avoid that, use {@link #fetch}
 * or {@code followAll}.
 *
 * <p>Up to 32 services have a query and a thread each. With more, or with {@code followAll}, one
 * query follows the whole datacenter until the catalog is closed.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class ConsulCatalog implements ServiceCatalog, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ConsulCatalog.class);

  /**
   * Each takes a connection. Four remain for the query for all services, and for cancelled ones.
   */
  private static final int SINGLE_QUERIES_MAX = WireRequest.Pool.WATCHES.connections() - 4;

  private final ServerGroup servers;
  private final ConsulCatalogConfig config;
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
  private volatile @Nullable CatalogMirror mirror;
  private volatile boolean closed;

  /** A follower and the number of its users. */
  private record Pinned(QueryFollower follower, int wanted) {}

  private ConsulCatalog(ServerGroup servers, ConsulCatalogConfig config, ServiceNameStore store) {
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

  /** Starts following services. The caller closes the servers, after the catalog. */
  public static ConsulCatalog start(ConsulServers servers, ConsulCatalogConfig config) {
    return start(servers, config, ServiceNameStore.NONE);
  }

  /**
   * Starts following services, and persists their names across restarts.
   *
   * @param store stores the service names if all services are followed
   */
  public static ConsulCatalog start(
      ConsulServers servers, ConsulCatalogConfig config, ServiceNameStore store) {
    ConsulCatalog catalog = new ConsulCatalog(servers.group(), config, store);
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

  /**
   * The view that is in memory. The first lookup of a service that is not followed returns an empty
   * view and starts following it. Most callers want {@link #fetch}, which waits for the first
   * response.
   */
  @Override
  public ServiceView lookup(String service) {
    follower(service);
    return snapshot().service(service);
  }

  /** The view of a service. Completes as soon as the first response for it is available. */
  public CompletableFuture<ServiceView> fetch(String service) {
    return closed
        ? CompletableFuture.failedFuture(new IllegalStateException("the catalog is closed"))
        : follower(service).first().thenApply(done -> snapshot().service(service));
  }

  /** The freshness of a service's view; unknown if the service is not followed. */
  public ReadStatus freshness(String service) {
    Pinned entry = pinned.get(key(service));
    QueryFollower follower = entry != null ? entry.follower() : lookedUp.asMap().get(key(service));
    if (follower == null && followingAll.get()) {
      return all.freshness();
    }
    return follower != null
        ? follower.freshness()
        : ReadStatus.of(false, Duration.ZERO, true, Optional.of("not followed"));
  }

  /** The staleness of the followed service that is furthest behind. */
  @Override
  public Duration staleness() {
    return Stream.concat(singles(), followingAll.get() ? Stream.of(all) : Stream.empty())
        .map(QueryFollower::freshness)
        .filter(ReadStatus::stale)
        .map(ReadStatus::age)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    CatalogMirror writer = mirror;
    return writer == null ? ServiceCatalog.super.caughtUp() : writer.caughtUp();
  }

  /** Makes {@link #caughtUp} wait for the mirror that calls {@link #overlay}. */
  void attach(CatalogMirror writer) {
    mirror = writer;
  }

  /** See {@link SnapshotPublisher#overlay}. */
  void overlay(@Nullable OwnInstances own) {
    publisher.overlay(own);
  }

  /** Whether it knows the names of all services. */
  boolean followsAll() {
    return config.followAll();
  }

  /** The service names that belong to Consul; known only if all services are followed. */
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
    requireNonNull(listener, "listener");
    requireNonNull(executor, "executor");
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
   * Watches the whole catalog. The listener receives the current snapshot, then the latest one
   * after changes; intermediate snapshots may be skipped. Snapshots contain only the services that
   * are followed anyway.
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
      all.start().first().thenRun(LoggedTask.of(this::endSingles));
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

  /** Consul compares names case-insensitively. */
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
