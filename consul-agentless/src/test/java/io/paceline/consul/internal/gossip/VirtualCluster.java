package io.paceline.consul.internal.gossip;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.consul.internal.cluster.ClusterMember;
import io.paceline.consul.internal.cluster.ClusterView;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.VirtualNode;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The equivalent of {@link GossipCluster} for a simulated node, valid until the node stops.
 * Register it with the simulation so that it receives the node's events.
 */
public final class VirtualCluster implements ClusterView, Checker {
  private final VirtualNode node;
  private final long run;
  private final MemorySource published = new MemorySource();
  private final DefaultServiceCatalog catalog = DefaultServiceCatalog.open(published);
  private final List<Consumer<ClusterMember>> listeners = new ArrayList<>();

  /** Creates a cluster view for a newly started node. */
  public VirtualCluster(VirtualNode node) {
    this.node = node;
    this.run = node.starts();
    published.publish(node.catalog());
  }

  private boolean isUp() {
    return node.isUp() && node.starts() == run;
  }

  @Override
  public void onMembership(VirtualNode at, SerfMemberEvent event) {
    if (at.equals(node) && isUp()) {
      List.copyOf(listeners).forEach(listener -> listener.accept(GossipCluster.after(event)));
    }
  }

  @Override
  public void onCatalogChanged(VirtualNode at, CatalogSnapshot before, CatalogSnapshot after) {
    if (at.equals(node) && isUp()) {
      published.publish(after);
    }
  }

  @Override
  public String localName() {
    return node.name();
  }

  @Override
  public List<ClusterMember> members() {
    return isUp() ? node.members().stream().map(GossipCluster::snapshot).toList() : List.of();
  }

  @Override
  public Optional<ClusterMember> member(String name) {
    return isUp() ? node.member(name).map(GossipCluster::snapshot) : Optional.empty();
  }

  @Override
  public Subscription listen(Consumer<ClusterMember> listener, Executor executor) {
    Consumer<ClusterMember> queued = member -> executor.execute(() -> listener.accept(member));
    members().stream()
        .filter(member -> member.status() == ClusterMember.Status.ALIVE)
        .forEach(queued);
    listeners.add(queued);
    return () -> listeners.remove(queued);
  }

  @Override
  public boolean seemsIsolated() {
    return isUp() && node.seemsIsolated();
  }

  @Override
  public DefaultServiceCatalog catalog() {
    return catalog;
  }

  /**
   * Returns a stub, because the real registry needs a thread. The stub only lists the node's
   * instances, without tokens.
   */
  @Override
  public ManagedRegistry registry() {
    return (ManagedRegistry)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ManagedRegistry.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "registrations" -> isUp() ? List.copyOf(node.services()) : List.of();
                  case "service" -> Optional.empty();
                  case "addAcknowledger" -> null;
                  default -> throw new AssertionError("the simulated registry lacks " + method);
                });
  }
}
