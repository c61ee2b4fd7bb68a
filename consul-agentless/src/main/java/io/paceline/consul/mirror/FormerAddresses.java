package io.paceline.consul.mirror;

import io.paceline.catalog.NodeEntry;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The address that each member had in gossip before its present one. A node in Consul that still
 * has it is outdated, whereas any other difference may be intended. Not thread-safe.
 */
public final class FormerAddresses {
  private final Map<String, String> present = new HashMap<>();
  private final Map<String, String> former = new HashMap<>();

  /**
   * @param members the names to keep; a member may be missing from the nodes while it moves
   */
  void update(Collection<NodeEntry> nodes, Set<String> members) {
    for (NodeEntry node : nodes) {
      String before = present.put(node.name(), node.address());
      if (before != null && !before.equals(node.address())) {
        former.put(node.name(), before);
      }
    }
    present.keySet().retainAll(members);
    former.keySet().retainAll(members);
  }

  boolean hasLeft(String member, String address) {
    return address.equals(former.get(member));
  }
}
