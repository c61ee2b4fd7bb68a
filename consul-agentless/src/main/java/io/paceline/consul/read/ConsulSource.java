package io.paceline.consul.read;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.snapshot.Failover;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.ForwardedLookups;
import io.paceline.catalog.source.SourceListener;
import io.paceline.concurrent.Futures;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulCatalogConfig;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Consul's catalog. It follows the services that are configured, retained or recently requested,
 * with blocking queries; see {@link Followers}. Any other service is unknown.
 */
public final class ConsulSource implements CatalogSource {
  private final ServerGroup servers;
  private final SnapshotPublisher publisher = new SnapshotPublisher();
  private final Followers followers;
  private final ServerLookups lookups;

  private volatile Supplier<CompletableFuture<Void>> overlayCaughtUp = () -> Futures.DONE;

  /** Starts following services. The caller closes the servers, after this source. */
  public ConsulSource(ServerGroup servers, ConsulCatalogConfig config) {
    this.servers = servers;
    this.followers = Followers.start(servers, config, publisher);
    this.lookups = new ServerLookups(servers, config.consistency());
  }

  /** Returns the source of a catalog that {@code ConsulServers.startCatalog} has returned. */
  public static ConsulSource of(ServiceCatalog catalog) {
    return (ConsulSource) CatalogFront.of(catalog).source();
  }

  public ServerGroup servers() {
    return servers;
  }

  /** Shows the instances of this process as they are now; see {@link SnapshotPublisher#overlay}. */
  public void overlay(@Nullable OwnInstances own) {
    publisher.overlay(own);
  }

  /** Makes {@link #caughtUp} wait for the thread that calls {@link #overlay}. */
  public void awaitOverlay(Supplier<CompletableFuture<Void>> caughtUp) {
    overlayCaughtUp = caughtUp;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return publisher.current();
  }

  @Override
  public Subscription subscribe(SourceListener listener) {
    return publisher.published().subscribe(listener);
  }

  @Override
  public boolean request(String service) {
    return followers.request(service);
  }

  @Override
  public Subscription retain(String service) {
    return followers.retain(service);
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return overlayCaughtUp.get();
  }

  @Override
  public Failover.Permission failover(String service) {
    return Failover.Permission.DENIED; // Consul's ACLs have not admitted imported instances
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return Optional.of(lookups);
  }

  @Override
  public void requestProbe(ServiceEntry entry) {} // only gossip has probes

  @Override
  public void close() {
    followers.close();
    lookups.close();
  }
}
