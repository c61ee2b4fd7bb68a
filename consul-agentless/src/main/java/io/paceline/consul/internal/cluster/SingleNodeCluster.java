package io.paceline.consul.internal.cluster;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.InMemoryBackend;
import io.paceline.catalog.internal.registry.LocalRegistry;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.common.internal.concurrent.FailStop;
import io.paceline.probes.internal.NettyProber;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Holds the services and health checks of a process that runs without gossip. It presents the
 * process as a single-member cluster, so that the Consul registration code works the same with and
 * without gossip. Thread-safe.
 */
public final class SingleNodeCluster implements ClusterView, AutoCloseable {
  private final ClusterMember self;
  private final MemorySource published = new MemorySource();
  private final DefaultServiceCatalog catalog = DefaultServiceCatalog.open(published);
  private final NettyProber prober;
  private final LocalRegistry registry;

  /**
   * Creates an empty registry.
   *
   * @param aliased the catalog used to resolve alias checks
   * @param validator rejects instances that the servers or agents would not accept
   */
  public SingleNodeCluster(
      NodeEntry node, Supplier<ServiceCatalog> aliased, Consumer<ServiceInstance> validator) {
    Map<String, String> tags = Map.of(ClusterMember.ACCESS_TAG, node.dc());
    self = new ClusterMember(node.name(), tags, ClusterMember.Status.ALIVE);
    prober = new NettyProber(node.name(), _ -> true);
    var owner = new InMemoryBackend(node, published, aliased, validator);
    registry = LocalRegistry.of(node.name(), owner, prober);
    prober.failStop().onFailure(_ -> close());
  }

  /** Returns what closes the registry if the thread of its network checks ends. */
  public FailStop failStop() {
    return prober.failStop();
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
  public boolean seemsIsolated() {
    return false;
  }

  @Override
  public DefaultServiceCatalog catalog() {
    return catalog;
  }

  @Override
  public ManagedRegistry registry() {
    return registry;
  }

  @Override
  public void close() {
    registry.close();
    catalog.close();
  }
}
