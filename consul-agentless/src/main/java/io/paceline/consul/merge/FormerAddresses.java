package io.paceline.consul.merge;

import static java.util.stream.Collectors.toSet;

import io.paceline.catalog.NodeEntry;
import io.paceline.consul.cluster.ClusterMember;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The address that each member had in gossip before its present one. A node in Consul that still
 * has it is outdated, whereas any other difference may be intended. One thread updates, and any
 * thread may read.
 */
public final class FormerAddresses {
  private final Map<String, String> present = new HashMap<>();
  private final Map<String, String> former = new ConcurrentHashMap<>();

  /**
   * Records the addresses of these nodes.
   *
   * @param members all others are forgotten; a member may be missing from the nodes while it moves
   */
  public void update(Collection<NodeEntry> nodes, List<ClusterMember> members) {
    for (NodeEntry node : nodes) {
      String before = present.put(node.name(), node.address());
      if (before != null && !before.equals(node.address())) {
        former.put(node.name(), before);
      }
    }
    Set<String> names = members.stream().map(ClusterMember::name).collect(toSet());
    present.keySet().retainAll(names);
    former.keySet().retainAll(names);
  }

  boolean hasLeft(String member, String address) {
    return address.equals(former.get(member));
  }
}
