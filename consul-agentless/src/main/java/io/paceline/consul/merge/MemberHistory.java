package io.paceline.consul.merge;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.consul.cluster.ClusterMember;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the earlier address of each member, and whether it has ever registered in Consul.
 * Either can mean that the member's node in Consul is outdated. One thread updates the history, and
 * any thread may read it.
 */
final class MemberHistory {
  private final Map<String, String> address = new HashMap<>();
  private final Map<String, String> formerAddress = new ConcurrentHashMap<>();
  private final Set<String> haveRegistered = ConcurrentHashMap.newKeySet();

  /** Records the address of a member's node in gossip. */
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
   * Returns whether the member has moved away from the given address. If the member's node in
   * Consul has any other address, the difference may be intentional.
   */
  boolean hasLeft(String member, String candidate) {
    return candidate.equals(formerAddress.get(member));
  }

  /** Returns whether the member has registered in Consul, even if it now runs without Consul. */
  boolean hasRegistered(String member) {
    return haveRegistered.contains(member);
  }
}
