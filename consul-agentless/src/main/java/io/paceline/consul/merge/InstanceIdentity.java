package io.paceline.consul.merge;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.cluster.ClusterMember;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Identifies an instance in both catalogs, so that Consul's copy of a member's instance can be
 * matched with its original in gossip.
 *
 * @param member the member that owns the instance; absent if no member of this cluster does
 * @param key a value that is equal for a copy and its original, and different for all other
 *     instances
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

  /** Returns the member of this cluster that has registered a node in Consul. */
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

  /** Returns whether the member's tags mark it as an agent or a server of Consul's LAN pool. */
  public static boolean isInLanPool(ClusterMember member) {
    String role = member.tags().getOrDefault("role", "");
    return role.equals("node") || role.equals("consul");
  }
}
