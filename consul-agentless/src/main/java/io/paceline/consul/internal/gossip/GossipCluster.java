package io.paceline.consul.internal.gossip;

import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.consul.internal.cluster.ClusterMember;
import io.paceline.consul.internal.cluster.ClusterMember.Status;
import io.paceline.consul.internal.cluster.ClusterView;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A {@link DefaultGossipNode}'s view of its cluster. Thread-safe. */
public final class GossipCluster implements ClusterView {
  private final DefaultGossipNode node;

  private GossipCluster(DefaultGossipNode node) {
    this.node = node;
  }

  /**
   * Returns a view of the given node's cluster. The caller remains responsible for closing the
   * node.
   */
  public static ClusterView of(DefaultGossipNode node) {
    return new GossipCluster(node);
  }

  @Override
  public String localName() {
    return node.name();
  }

  @Override
  public List<ClusterMember> members() {
    return node.serfMembers().stream().map(GossipCluster::snapshot).toList();
  }

  @Override
  public Optional<ClusterMember> member(String name) {
    return node.serfMember(name).map(GossipCluster::snapshot);
  }

  @Override
  public Subscription listen(Consumer<ClusterMember> listener, Executor executor) {
    return node.onSerfMembership(event -> listener.accept(after(event)), executor);
  }

  @Override
  public boolean seemsIsolated() {
    return node.seemsIsolated();
  }

  @Override
  public DefaultServiceCatalog catalog() {
    return node.catalog();
  }

  @Override
  public ManagedRegistry registry() {
    return node.registry();
  }

  static ClusterMember after(SerfMemberEvent event) {
    return event instanceof SerfMemberEvent.Reaped
        ? new ClusterMember(event.member().name(), event.member().tags(), Status.REAPED)
        : snapshot(event.member());
  }

  static ClusterMember snapshot(Member member) {
    Status status =
        switch (member.status()) {
          case ALIVE, LEAVING -> member.crashed() ? Status.FAILED : Status.ALIVE;
          case FAILED -> Status.FAILED;
          case LEFT -> Status.LEFT;
        };
    return new ClusterMember(member.name(), member.tags(), status);
  }
}
