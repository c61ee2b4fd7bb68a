package io.paceline.consul.internal.gossip;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.consul.internal.cluster.ClusterMember;
import io.paceline.consul.internal.cluster.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A cluster without local services, whose alive members are the nodes of a given catalog. */
public record FakeCluster(String localName, DefaultServiceCatalog catalog) implements ClusterView {
  /** Gives a node's member another {@link ClusterMember.Status}. */
  public static final String STATUS_TAG = "status";

  @Override
  public List<ClusterMember> members() {
    return catalog.snapshot().nodes().stream()
        .map(node -> new ClusterMember(node.name(), node.meta(), statusOf(node)))
        .toList();
  }

  private static ClusterMember.Status statusOf(NodeEntry node) {
    return ClusterMember.Status.valueOf(node.meta().getOrDefault(STATUS_TAG, "ALIVE"));
  }

  @Override
  public Optional<ClusterMember> member(String name) {
    return members().stream()
        .filter(member -> member.name().equals(name))
        .filter(member -> member.status() != ClusterMember.Status.REAPED)
        .findFirst();
  }

  @Override
  public Subscription listen(Consumer<ClusterMember> listener, Executor executor) {
    return catalog.watchAll(changed -> members().forEach(listener), executor);
  }

  @Override
  public boolean seemsIsolated() {
    return false;
  }

  @Override
  public ManagedRegistry registry() {
    throw new UnsupportedOperationException();
  }
}
