package io.paceline.consul;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ForwardedLookups;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceCatalog.ServiceListener;
import io.paceline.catalog.Subscription;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.read.Followers;
import io.paceline.consul.read.OwnInstances;
import io.paceline.consul.read.ServerLookups;
import io.paceline.consul.read.SnapshotPublisher;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Consul's catalog as a {@link ServiceCatalog}. It follows services with blocking queries and
 * answers from memory.
 *
 * <p>It follows the services that are configured, watched or recently looked up, with a query and a
 * thread each. Any other service is {@linkplain Freshness unknown}: its first lookup starts
 * following it, and {@link #load} waits for the response. While no server with a leader is
 * reachable, the last known state is served and is stale.
 *
 * <p>The lists of services and nodes are unknown, unless it follows everything: for {@link
 * #watchAll}, {@link #LISTS} and {@code followAll}, and while more than 64 services are in use. A
 * server then sends the whole catalog after every change.
 *
 * <p>It is {@link #ready} when a server has responded and the configured services have arrived.
 * Thread-safe; no method blocks.
 */
public final class ConsulCatalog implements ServiceCatalog, AutoCloseable {
  private final ServerGroup servers;
  private final SnapshotPublisher publisher = new SnapshotPublisher();
  private final Followers followers;
  private final ServerLookups lookups;

  private volatile @Nullable RegistrySync sync;

  private ConsulCatalog(ServerGroup servers, ConsulCatalogConfig config) {
    this.servers = servers;
    this.followers = Followers.start(servers, config, publisher);
    this.lookups = new ServerLookups(servers, config.consistency());
  }

  /** Starts following services. The caller closes the servers, after the catalog. */
  public static ConsulCatalog start(ConsulServers servers, ConsulCatalogConfig config) {
    return new ConsulCatalog(servers.group(), config);
  }

  @Override
  public CatalogSnapshot snapshot() {
    return publisher.current();
  }

  @Override
  public CompletableFuture<Void> ready() {
    return publisher.watches().ready();
  }

  @Override
  public CompletableFuture<Void> load(String service) {
    publisher.watches().requireOpen();
    return followers.load(service);
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    RegistrySync writer = sync;
    return writer == null ? ServiceCatalog.super.caughtUp() : writer.caughtUp();
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    return publisher.watches().watch(service, listener, executor).and(retain(service));
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return watchLoaded(listener, executor).and(retain(LISTS));
  }

  @Override
  public Subscription watchLoaded(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return publisher.watches().watchAll(listener, executor);
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return Optional.of(lookups);
  }

  @Override
  public Subscription retain(String service) {
    return followers.retain(service);
  }

  /** Makes {@link #caughtUp} wait for the sync that calls {@link #overlay}. */
  void attach(RegistrySync writer) {
    sync = writer;
  }

  /** See {@link SnapshotPublisher#overlay}. */
  void overlay(@Nullable OwnInstances own) {
    publisher.overlay(own);
  }

  ServerGroup servers() {
    return servers;
  }

  /** Stops following. Lookups are then rejected, but the last snapshot can still be read. */
  @Override
  public void close() {
    followers.close();
    lookups.close();
    publisher.watches().close();
  }
}
