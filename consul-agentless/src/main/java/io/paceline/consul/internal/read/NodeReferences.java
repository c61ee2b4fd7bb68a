package io.paceline.consul.internal.read;

import io.paceline.catalog.NodeEntry;
import io.paceline.common.internal.validation.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the references to each node, because a node appears in many lists. Not thread-safe. */
final class NodeReferences {
  private final Map<String, Integer> counts = new HashMap<>();

  /** Replaces the references from one list. */
  void replace(List<NodeEntry> before, List<NodeEntry> now) {
    now.forEach(node -> counts.merge(keyOf(node), 1, Integer::sum));
    before.forEach(
        node -> counts.computeIfPresent(keyOf(node), (_, count) -> count == 1 ? null : count - 1));
  }

  boolean contains(NodeEntry node) {
    return counts.containsKey(keyOf(node));
  }

  private static String keyOf(NodeEntry node) {
    return Names.lowerCase(node.name());
  }
}
