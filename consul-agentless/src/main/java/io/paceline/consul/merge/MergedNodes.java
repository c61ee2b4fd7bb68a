package io.paceline.consul.merge;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Merges the node lists of both catalogs. If a Consul node and a member have the same name, the
 * Consul node wins. A member that has registered in Consul is listed only under its Consul node
 * name. Not thread-safe.
 */
final class MergedNodes {
  private final Map<String, NodeEntry> registered = new HashMap<>(); // keyed by member name
  private Collection<NodeEntry> inGossip = List.of();
  private Collection<NodeEntry> inConsul = List.of();

  /** Updates the builder with the changes made since the last call. */
  void update(CatalogSnapshot gossip, CatalogSnapshot consul, SnapshotBuilder builder) {
    Set<String> changed = new HashSet<>();
    Difference.ofNodes(inGossip, gossip.nodes()).forEach(one -> changed.add(one.latest().name()));
    for (Difference<NodeEntry> change : Difference.ofNodes(inConsul, consul.nodes())) {
      changed.add(change.latest().name());
      NodeEntry before = change.before();
      NodeEntry after = change.after();
      if (before != null) {
        MemberNode.registrant(before).ifPresent(changed::add);
        MemberNode.registrant(before).ifPresent(member -> registered.remove(member, before));
      }
      if (after != null) {
        MemberNode.registrant(after).ifPresent(changed::add);
        MemberNode.registrant(after).ifPresent(member -> registered.put(member, after));
      }
    }
    inGossip = gossip.nodes();
    inConsul = consul.nodes();
    for (String name : changed) {
      consul
          .node(name)
          .or(() -> gossip.node(name).filter(member -> !isRegistered(member)))
          .ifPresentOrElse(builder::putNode, () -> builder.removeNode(name));
    }
  }

  private boolean isRegistered(NodeEntry member) {
    NodeEntry node = registered.get(member.name());
    return node != null && MemberNode.isRegisteredAs(member, node);
  }
}
