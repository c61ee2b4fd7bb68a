package io.paceline.gossip.internal.replication;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.common.internal.validation.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Maintains the members' node entries in the visible catalog. Serf treats "web" and "Web" as
 * different members, but the catalog treats them as one node. When names collide, a Paceline member
 * wins, and ties go to the name that sorts first, so the result does not depend on arrival order.
 */
final class CatalogNodes {
  private final SnapshotBuilder builder;
  private final Predicate<String> isMember;

  /** The nodes whose names differ only in case, keyed by lower-case name. */
  private final Map<String, NavigableMap<String, NodeEntry>> spellings = new HashMap<>();

  CatalogNodes(SnapshotBuilder builder, Predicate<String> isMember) {
    this.builder = builder;
    this.isMember = isMember;
  }

  /** Returns whether a member has this name, ignoring case. */
  boolean has(String name) {
    return member(name).isPresent();
  }

  private Optional<NodeEntry> member(String name) {
    return builder.node(name).filter(visible -> isMember.test(visible.name()));
  }

  void put(NodeEntry node) {
    String key = Names.lowerCase(node.name());
    member(key)
        .filter(visible -> !visible.name().equals(node.name()))
        .ifPresent(
            visible ->
                spellings.computeIfAbsent(key, _ -> new TreeMap<>()).put(visible.name(), visible));
    NavigableMap<String, NodeEntry> all = spellings.get(key);
    if (all == null) {
      builder.putNode(node);
    } else {
      all.put(node.name(), node);
      publishFirst(all);
    }
  }

  /** Sets the health checks on a member's node, if the node is visible. */
  void setChecks(String name, List<CheckReport> checks) {
    member(name)
        .filter(visible -> visible.name().equals(name))
        .ifPresent(visible -> put(visible.toBuilder().checks(checks).build()));
  }

  void remove(String name) {
    String key = Names.lowerCase(name);
    NavigableMap<String, NodeEntry> all = spellings.get(key);
    if (all != null) {
      all.remove(name);
      publishFirst(all);
      if (all.size() == 1) {
        spellings.remove(key);
      }
    } else if (builder.node(key).filter(visible -> visible.name().equals(name)).isPresent()) {
      builder.removeNode(name);
    }
  }

  private void publishFirst(NavigableMap<String, NodeEntry> all) {
    builder.putNode(
        all.values().stream()
            .filter(MemberNode::isMember)
            .findFirst()
            .orElse(all.firstEntry().getValue()));
  }
}
