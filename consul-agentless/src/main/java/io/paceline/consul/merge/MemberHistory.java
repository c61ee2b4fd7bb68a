package io.paceline.consul.merge;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.consul.cluster.ClusterMember;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks each member's previous address and whether it has ever registered in Consul. Both are used
 * to detect outdated nodes in Consul. Updated by a single thread and readable from any thread.
 */
final class MemberHistory {
  private final Map<String, String> address = new HashMap<>();
  private final Map<String, String> formerAddress = new ConcurrentHashMap<>();
  private final Set<String> haveRegistered = ConcurrentHashMap.newKeySet();

  /** Records a member's current address from the gossip catalog. */
  void update(NodeEntry node) {
    String before = address.put(node.name(), node.address());
    if (before != null && !before.equals(node.address())) {
      formerAddress.put(node.name(), before);
    }
  }

  /** Records whether a member registers in Consul, or forgets the member if it has been reaped. */
  void update(ClusterMember member) {
    if (member.status() == ClusterMember.Status.REAPED) {
      forget(member.name());
    } else if (MemberCopies.registers(member)) {
      haveRegistered.add(member.name());
    } else if (InstanceIdentity.isInLanPool(member)
        && !member.tags().containsKey(MemberNode.PROTOCOL_TAG)) {
      haveRegistered.remove(member.name()); // a Consul agent has taken the node over
    }
  }

  void forget(String member) {
    address.remove(member);
    formerAddress.remove(member);
    haveRegistered.remove(member);
  }

  /**
   * Returns whether {@code candidate} is the member's previous address. Other mismatches don't
   * count, because a member may deliberately register a different address in Consul.
   */
  boolean hasLeft(String member, String candidate) {
    return candidate.equals(formerAddress.get(member));
  }

  /** Returns whether the member has registered in Consul, even if it now runs without Consul. */
  boolean hasRegistered(String member) {
    return haveRegistered.contains(member);
  }
}
