package io.paceline.consul.mirror;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.catalog.snapshot.MirroredInstances;
import io.paceline.consul.status.ClusterMember;
import io.paceline.consul.status.ClusterMember.Status;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Compares Consul's copies of the members' instances with the originals in gossip, at one moment
 * (ADR 109). A copy is behind for as long as its owner cannot write to Consul. Gossip only removes
 * instances from an answer: Consul's ACLs decide which ones it may have.
 */
public final class MemberCopies {
  private final CatalogSnapshot gossip;
  private final Map<String, ClusterMember> members;
  private final String cluster;

  /**
   * @param cluster identifies this cluster's records in Consul
   */
  public MemberCopies(CatalogSnapshot gossip, List<ClusterMember> members, String cluster) {
    this.gossip = gossip;
    this.members = members.stream().collect(toMap(ClusterMember::name, identity()));
    this.cluster = cluster;
  }

  /** The origin of an entry of Consul's catalog. */
  public Origin originOf(ServiceEntry copy) {
    return Origin.ofConsul(copy, cluster, name -> isMember(name, Origin::isOfPool));
  }

  /**
   * Accepts the entries of this service in Consul that gossip knows to take no calls. A copy that
   * drains like its original is not outdated.
   */
  public Predicate<ServiceEntry> outdated(String service) {
    ServiceView originals = gossip.service(service);
    Set<String> serving = identities(originals, MemberCopies::takesCalls);
    Set<String> healthy =
        identities(originals, entry -> entry.instance().health() != HealthStatus.CRITICAL);
    return copy -> {
      Origin origin = originOf(copy);
      String owner = origin.member().orElse("");
      boolean known =
          originals.freshness().isCurrent()
              && gossip.node(owner).isPresent()
              && (isMember(owner, MemberCopies::registers) || Origin.isCarried(copy.instance()));
      Set<String> matching = copy.instance().drainingUntil().isPresent() ? healthy : serving;
      return isMember(owner, this::isGone) || (known && !matching.contains(origin.identity()));
    };
  }

  private static Set<String> identities(ServiceView originals, Predicate<ServiceEntry> filter) {
    return originals.entries().stream()
        .filter(filter)
        .map(entry -> Origin.ofGossip(entry).identity())
        .collect(toSet());
  }

  /** Whether a member has a healthy instance of this service, and registers it in Consul. */
  public boolean areExpected(String service) {
    return gossip.service(service).entries().stream()
        .filter(MemberCopies::takesCalls)
        .filter(entry -> !MirroredInstances.isMirrored(entry.instance()))
        .anyMatch(entry -> isMember(entry.node().name(), MemberCopies::registers));
  }

  /**
   * How certain the omission of the outdated copies in Consul's view is. A member that has crashed
   * may yet refute that, so gossip has its services as stale.
   */
  public Freshness freshnessOfOmissions(ServiceView copies) {
    boolean crashed =
        copies.entries().stream()
            .anyMatch(
                copy ->
                    originOf(copy)
                        .member()
                        .flatMap(gossip::node)
                        .filter(NodeEntry::crashed)
                        .isPresent());
    return crashed ? gossip.service(copies.service()).freshness() : Freshness.CURRENT;
  }

  /**
   * A member that suspects its own network does not know which peers have failed. A failure counts
   * once the snapshot has it too, which may be older than the list of members.
   */
  private boolean isGone(ClusterMember member) {
    return member.status() == Status.LEFT
        || (member.status() == Status.FAILED
            && gossip.freshness().isCurrent()
            && gossip
                .node(member.name())
                .filter(MemberNode::isMember)
                .map(NodeEntry::crashed)
                .orElse(true));
  }

  private boolean isMember(String name, Predicate<ClusterMember> condition) {
    ClusterMember member = members.get(name);
    return member != null && condition.test(member);
  }

  private static boolean registers(ClusterMember member) {
    return member.tags().containsKey(ClusterMember.ACCESS_TAG);
  }

  private static boolean takesCalls(ServiceEntry entry) {
    ServiceInstance instance = entry.instance();
    return instance.health() != HealthStatus.CRITICAL && instance.drainingUntil().isEmpty();
  }
}
