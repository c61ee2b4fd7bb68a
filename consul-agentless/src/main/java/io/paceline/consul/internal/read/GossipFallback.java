package io.paceline.consul.internal.read;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.internal.source.SnapshotSource;
import io.paceline.consul.internal.cluster.ClusterMember;
import io.paceline.consul.internal.mapping.NodeIdentity;
import java.util.List;

/**
 * The cluster's instances, which stand in for a service that an outage kept this process from
 * reading from Consul (rule A1). Thread-safe.
 *
 * @param cluster identifies this cluster's nodes in Consul
 */
record GossipFallback(SnapshotSource gossip, String cluster) {
  /**
   * Returns the instances of one service. Multicast DNS imports are left out, because any device on
   * the link can announce one.
   */
  List<ServiceEntry> of(String service) {
    return gossip.snapshot().service(service).entries().stream()
        .filter(entry -> !Origin.Kind.MDNS.marks(entry.instance()))
        .map(this::asInConsul)
        .toList();
  }

  /** Returns whether gossip has loaded its catalog, or has stopped waiting for peers. */
  boolean isReady() {
    return !gossip.snapshot().sourceFreshness().isUnknown();
  }

  /** Returns whether a lookup of the service should wait for gossip to load its catalog. */
  boolean isLoading(String service) {
    return gossip.request(service);
  }

  /**
   * Moves an instance to its member's node in Consul, so that DNS names and instance IDs stay valid
   * when Consul takes over.
   */
  private ServiceEntry asInConsul(ServiceEntry entry) {
    NodeEntry member = entry.node();
    if (!MemberNode.isMember(member) || !member.meta().containsKey(ClusterMember.ACCESS_TAG)) {
      return entry;
    }
    NodeIdentity identity = NodeIdentity.of(member.name());
    NodeEntry node =
        NodeEntry.builder(identity.name(), member.address(), member.dc())
            .id(identity.id())
            .meta(
                NodeIdentity.meta(
                    member.name(), cluster, /* generation= */ 0, /* incarnation= */ 0))
            .build();
    return ServiceEntry.of(
        InstanceBuilder.from(entry.instance()).node(node.name()).build(), node, entry.suspicion());
  }
}
