package io.paceline.wiring;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.local.LocalRegistry;
import io.paceline.catalog.local.RegistryOwner;
import io.paceline.catalog.local.StoredService;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.MemorySource;
import io.paceline.concurrent.Futures;
import io.paceline.consul.cluster.Cluster;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.probes.NettyProber;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The services and health checks of a process without gossip. To the parts that write to Consul, it
 * is a cluster of one, so they work in the same way with and without gossip. Thread-safe.
 */
public final class LocalServices implements Cluster, AutoCloseable {
  private record Self(String name, Map<String, String> tags, Status status)
      implements ClusterMember {}

  private final NodeEntry node;
  private final Consumer<ServiceInstance> validator;
  private final ClusterMember self;
  private final MemorySource published = new MemorySource();
  private final CatalogFront catalog = CatalogFront.open(published);
  private final LocalRegistry registry;

  /**
   * Creates an empty registry.
   *
   * @param aliased the catalog in which alias checks find their instances
   * @param validator rejects an instance that the servers or agents would not take
   */
  public LocalServices(
      NodeEntry node, Supplier<ServiceCatalog> aliased, Consumer<ServiceInstance> validator) {
    this.node = node;
    this.validator = validator;
    Map<String, String> tags = Map.of(ClusterMember.ACCESS_TAG, node.datacenter());
    self = new Self(node.name(), tags, ClusterMember.Status.ALIVE);
    NettyProber prober = new NettyProber(node.name(), address -> true);
    registry = LocalRegistry.of(node.name(), new Owner(aliased), prober);
  }

  @Override
  public String localName() {
    return self.name();
  }

  @Override
  public List<ClusterMember> members() {
    return List.of(self);
  }

  @Override
  public Optional<ClusterMember> member(String name) {
    return name.equals(self.name()) ? Optional.of(self) : Optional.empty();
  }

  @Override
  public Subscription listen(Consumer<ClusterMember> listener, Executor executor) {
    executor.execute(() -> listener.accept(self));
    return () -> {};
  }

  @Override
  public ServiceCatalog catalog() {
    return catalog;
  }

  @Override
  public ServiceRegistry registry() {
    return registry;
  }

  @Override
  public void close() {
    registry.close();
    catalog.close();
  }

  /** Publishes in memory, and stores nothing. */
  private final class Owner implements RegistryOwner {
    private final Supplier<ServiceCatalog> aliased;

    // guarded by this
    private final SnapshotBuilder snapshots = new SnapshotBuilder();
    private final Map<String, String> serviceById = new HashMap<>();

    Owner(Supplier<ServiceCatalog> aliased) {
      this.aliased = aliased;
      snapshots.putNode(node);
      published.publish(snapshots.snapshot());
    }

    @Override
    public ServiceCatalog catalog() {
      return aliased.get();
    }

    @Override
    public void validate(ServiceInstance instance) {
      validator.accept(instance);
    }

    @Override
    public CompletableFuture<Reservation> reserve(
        List<ServiceInstance> registered, List<String> deregistered) {
      return CompletableFuture.completedFuture(latest -> publish(latest, deregistered));
    }

    @Override
    public CompletableFuture<Void> store(Supplier<Map<String, StoredService>> services) {
      return Futures.DONE;
    }

    @Override
    public CompletableFuture<Void> publishStored(List<ServiceInstance> services) {
      return publish(services, List.of());
    }

    private synchronized CompletableFuture<Void> publish(
        List<ServiceInstance> registered, List<String> deregistered) {
      deregistered.forEach(this::remove);
      for (ServiceInstance instance : registered) {
        remove(instance.id()); // it may have been an instance of another service
        serviceById.put(instance.id(), instance.service());
        snapshots.put(ServiceEntry.of(instance, node));
      }
      published.publish(snapshots.snapshot());
      return Futures.DONE;
    }

    private void remove(String id) {
      String service = serviceById.remove(id);
      if (service != null) {
        snapshots.remove(service, node.name(), id);
      }
    }
  }
}
