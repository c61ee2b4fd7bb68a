package io.paceline.consul.merge;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.cluster.ClusterMember;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Identifies an instance across the Consul and gossip catalogs, so that the copy in Consul can be
 * matched to its original in gossip.
 *
 * @param member the owning member, or empty if the instance does not belong to a member of this
 *     cluster
 * @param key a key that is unique to the instance and shared by the copy and the original
 */
public record InstanceIdentity(Optional<String> member, String key) {
  /** Returns the identity of an entry in the gossip catalog. */
  public static InstanceIdentity ofGossip(ServiceEntry entry) {
    return ofMember(entry.node().name(), entry);
  }

  /**
   * Returns the identity of an entry in Consul's catalog.
   *
   * @param cluster identifies this cluster's nodes in Consul
   * @param inPool tests whether a Consul node is a member of this cluster, which happens only if
   *     the cluster is Consul's own LAN pool
   */
  public static InstanceIdentity ofConsul(
      ServiceEntry entry, String cluster, Predicate<String> inPool) {
    String node = entry.node().name();
    Optional<String> registrant = registrant(entry.node(), cluster);
    if (registrant.isPresent()) {
      return ofMember(registrant.get(), entry);
    }
    return inPool.test(node)
        ? ofMember(node, entry)
        : new InstanceIdentity(Optional.empty(), "consul:" + node + ":" + entry.instance().id());
  }

  /**
   * Returns the member that registered the given Consul node, or empty if it was not registered
   * from this cluster.
   */
  static Optional<String> registrant(NodeEntry node, String cluster) {
    Map<String, String> meta = node.meta();
    return "paceline".equals(meta.get("agentless")) && cluster.equals(meta.get("gossip"))
        ? Optional.of(meta.getOrDefault("member", ""))
        : Optional.empty();
  }

  private static InstanceIdentity ofMember(String member, ServiceEntry entry) {
    return new InstanceIdentity(
        Optional.of(member), "gossip:" + member + ":" + entry.instance().id());
  }

  /** Returns whether the member's tags identify it as an agent or server in Consul's LAN pool. */
  public static boolean isInLanPool(ClusterMember member) {
    String role = member.tags().getOrDefault("role", "");
    return role.equals("node") || role.equals("consul");
  }
}
