package io.paceline.consul.mirror;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.MirroredInstances;
import io.paceline.catalog.snapshot.NodeChecks;
import io.paceline.consul.status.ClusterMember;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Where an instance that is seen in one catalog really lives, so that it is the same one in the
 * other, is shown once and is never carried back.
 *
 * <p>An instance that was carried over says so in its service meta ({@link MirroredInstances}) and
 * has an id that cannot be a native one of the carrier:
 *
 * <pre>
 * Consul → gossip   id consul:NODE:ID     paceline-source consul
 * gossip → Consul   id gossip:MEMBER:ID   paceline-source gossip/MEMBER
 * </pre>
 *
 * @param member the gossip member that owns it; absent for what is native to Consul
 * @param identity equal for two sights of the same instance, whichever catalogs they come from
 */
public record Origin(Optional<String> member, String identity) {
  static final String CONSUL = "consul";
  private static final String GOSSIP = "gossip/";

  /** Of an entry in the gossip catalog. */
  public static Origin ofGossip(ServiceEntry entry) {
    ServiceInstance instance = entry.instance();
    return isFromConsul(instance)
        ? new Origin(Optional.empty(), instance.id())
        : ofMember(entry.node().name(), instance.id());
  }

  /**
   * Of an entry in Consul's catalog, for a member of this gossip cluster.
   *
   * @param inPool whether a node of Consul's is a member of this cluster, which is Consul's own LAN
   *     pool then
   */
  public static Origin ofConsul(ServiceEntry entry, String cluster, Predicate<String> inPool) {
    ServiceInstance instance = entry.instance();
    Map<String, String> node = entry.node().meta();
    boolean ours = "paceline".equals(node.get("agentless")) && cluster.equals(node.get("gossip"));
    if (!ours && inPool.test(entry.node().name())) {
      return ofMember(entry.node().name(), instance.id());
    }
    if (!ours) {
      return new Origin(Optional.empty(), importedId(entry));
    }
    String source = instance.meta().getOrDefault(MirroredInstances.SOURCE_KEY, "");
    return source.startsWith(GOSSIP)
        ? new Origin(Optional.of(source.substring(GOSSIP.length())), instance.id())
        : ofMember(node.getOrDefault("member", ""), instance.id());
  }

  private static Origin ofMember(String member, String id) {
    return new Origin(Optional.of(member), "gossip:" + member + ":" + id);
  }

  /** Whether this member says that it is an agent of Consul's LAN pool, or acts as one. */
  public static boolean isOfPool(ClusterMember member) {
    String role = member.tags().getOrDefault("role", "");
    return role.equals("node") || role.equals("consul");
  }

  public static boolean isFromConsul(ServiceInstance instance) {
    return CONSUL.equals(instance.meta().get(MirroredInstances.SOURCE_KEY));
  }

  /** Whether a member registers this instance in Consul for another member. */
  public static boolean isCarried(ServiceInstance instance) {
    return instance.meta().getOrDefault(MirroredInstances.SOURCE_KEY, "").startsWith(GOSSIP);
  }

  private static String importedId(ServiceEntry entry) {
    return "consul:" + entry.node().name() + ":" + entry.instance().id();
  }

  /** An instance of Consul's, as a member registers it in gossip. */
  static ServiceInstance imported(ServiceEntry entry) {
    // The registry would drop node checks as copies of the mirroring member's own.
    List<CheckReport> checks = entry.instance().checks().stream().map(NodeChecks::unmark).toList();
    return marked(entry, CONSUL).id(importedId(entry)).checks(checks).node("").build();
  }

  /** An instance of another member's, as this one registers it in Consul. */
  static ServiceInstance exported(ServiceEntry entry) {
    return marked(entry, GOSSIP + entry.node().name()).id(ofGossip(entry).identity()).build();
  }

  /** The mirroring member's address is not the instance's. */
  private static ServiceInstance.Builder marked(ServiceEntry entry, String source) {
    Map<String, String> meta = new LinkedHashMap<>(entry.instance().meta());
    meta.put(MirroredInstances.SOURCE_KEY, source);
    return entry.instance().toBuilder().address(entry.address()).meta(meta);
  }
}
