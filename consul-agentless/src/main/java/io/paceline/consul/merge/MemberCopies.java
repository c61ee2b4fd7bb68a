package io.paceline.consul.merge;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.toSet;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.catalog.source.ForwardedLookups.PreparedQueryResult;
import io.paceline.common.validation.Names;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.cluster.ClusterMember.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Compares members' instances as registered in Consul (the copies) with a snapshot of the same
 * instances in gossip (the originals). See rule A2. A copy stays out of date for as long as its
 * owner cannot write to Consul. Gossip is only used to remove instances from Consul's results,
 * never to add them, because that would bypass Consul's ACLs. Thread-safe.
 */
final class MemberCopies {
  /**
   * The freshness to report when gossip rules out every instance returned by a prepared query. The
   * result is unknown rather than empty, because Consul might have failed over had it known that
   * the instances were gone.
   */
  private static final Freshness ALL_ENDED =
      Cause.NOT_WRITTEN.unknown(
          "gossip has ruled out every instance that the prepared query returned");

  /**
   * An instance at one address and port. A Consul copy matches a gossip original only if all fields
   * are equal.
   */
  private record Endpoint(String identity, Optional<String> address, int port) {
    static Endpoint of(InstanceIdentity identity, ServiceEntry entry) {
      return new Endpoint(identity.key(), entry.instance().address(), entry.instance().port());
    }

    static Endpoint ofOriginal(ServiceEntry original) {
      return of(InstanceIdentity.ofGossip(original), original);
    }
  }

  private final CatalogSnapshot gossip;
  private final Function<String, Optional<ClusterMember>> members;
  private final String localName;
  private final String cluster;
  private final MemberHistory history;

  /**
   * Creates a comparison. {@code cluster} is the cluster name, used to recognize this cluster's
   * nodes in Consul.
   */
  MemberCopies(
      CatalogSnapshot gossip,
      Function<String, Optional<ClusterMember>> members,
      String localName,
      String cluster,
      MemberHistory history) {
    this.gossip = gossip;
    this.members = members;
    this.localName = localName;
    this.cluster = cluster;
    this.history = history;
  }

  /** Returns the identity of a Consul catalog entry. */
  InstanceIdentity identityOf(ServiceEntry copy) {
    return InstanceIdentity.ofConsul(
        copy, cluster, name -> isMember(name, InstanceIdentity::isInLanPool));
  }

  /** Returns the names of all members that may own an instance in either view. */
  Set<String> owners(ServiceView originals, ServiceView copies) {
    Set<String> owners = new HashSet<>();
    originals.entries().forEach(original -> owners.add(original.node().name()));
    // In Consul's LAN pool, the member name is the node name.
    for (ServiceEntry copy : copies.entries()) {
      owners.add(InstanceIdentity.registrant(copy.node(), cluster).orElse(copy.node().name()));
    }
    return owners;
  }

  /**
   * Returns Consul's view of a service, corrected using gossip. An {@linkplain #outdated outdated}
   * entry is marked critical or draining if gossip shows the instance in that state, and is dropped
   * otherwise. Entries that are already critical are kept so that they stay visible to monitoring.
   *
   * @return the corrected view, or the same view if no entry is outdated
   */
  ServiceView corrected(ServiceView copies) {
    if (copies.isEmpty()) {
      return copies;
    }
    Predicate<ServiceEntry> wrong = outdated(copies.service()).and(MemberCopies::isHealthy);
    if (copies.entries().stream().noneMatch(wrong)) {
      return copies;
    }
    Map<Endpoint, ServiceEntry> originals = new HashMap<>();
    gossip
        .service(copies.service())
        .entries()
        .forEach(one -> originals.put(Endpoint.ofOriginal(one), one));
    List<ServiceEntry> corrected = new ArrayList<>();
    for (ServiceEntry copy : copies.entries()) {
      ServiceEntry original = originals.get(Endpoint.of(identityOf(copy), copy));
      if (!wrong.test(copy)) {
        corrected.add(copy);
      } else if (original != null && !hasGoneOwner(copy) && !hasMovedOwner(copy)) {
        corrected.add(withdrawnLike(original.instance(), copy));
      }
    }
    return ServiceView.of(copies.service(), corrected, copies.freshness());
  }

  private static ServiceEntry withdrawnLike(ServiceInstance original, ServiceEntry copy) {
    ServiceInstance.Builder withdrawn = copy.instance().toBuilder();
    original.checks().stream()
        .filter(check -> check.status() == HealthStatus.CRITICAL)
        .forEach(withdrawn::putCheck);
    original.drainingUntil().ifPresent(withdrawn::drainingUntil);
    return ServiceEntry.of(withdrawn.build(), copy.node());
  }

  /**
   * Returns the keys of healthy gossip instances whose health, draining state or tags differ in
   * Consul. An instance that is missing from Consul is included only if Consul has no other usable
   * instance, because ACLs may reject it permanently.
   *
   * @param copies Consul's view of the service, already {@linkplain #corrected(ServiceView)
   *     corrected}
   */
  Set<String> unwritten(ServiceView copies) {
    List<ServiceEntry> originals =
        gossip.service(copies.service()).select(this::isRegisteredAndHealthy);
    if (originals.isEmpty()) {
      return Set.of();
    }
    Map<String, ServiceEntry> written = byIdentity(copies);
    boolean noneIsUsable = hasNoUsableInstance(copies);
    Set<String> unwritten = new HashSet<>();
    for (ServiceEntry original : originals) {
      String key = InstanceIdentity.ofGossip(original).key();
      ServiceEntry copy = written.get(key);
      if (copy == null ? noneIsUsable : !isSelectedAlike(original.instance(), copy.instance())) {
        unwritten.add(key);
      }
    }
    return unwritten;
  }

  private static boolean isSelectedAlike(ServiceInstance original, ServiceInstance copy) {
    return original.health() == copy.health()
        && original.drainingUntil().isPresent() == copy.drainingUntil().isPresent()
        && (original.enableTagOverride() || original.tags().equals(copy.tags()));
  }

  private Map<String, ServiceEntry> byIdentity(ServiceView view) {
    Map<String, ServiceEntry> entries = new HashMap<>();
    view.entries().forEach(entry -> entries.put(identityOf(entry).key(), entry));
    return entries;
  }

  /**
   * Returns a predicate that matches a Consul entry if gossip shows that the instance no longer
   * accepts traffic. An entry that is draining in both catalogs does not match.
   *
   * <p>A peer's withdrawal counts only while gossip is current. The local member's always counts,
   * because a member does not need its peers to know the state of its own instances.
   */
  Predicate<ServiceEntry> outdated(String service) {
    boolean current = gossip.service(service).freshness().isCurrent();
    Predicate<ServiceEntry> withdrawn = withdrawn(service);
    return copy -> hasGoneOwner(copy) || ((current || isLocal(copy)) && withdrawn.test(copy));
  }

  private boolean isLocal(ServiceEntry copy) {
    return identityOf(copy).member().filter(localName::equals).isPresent();
  }

  /**
   * Returns a predicate that matches Consul entries for withdrawn instances. An instance is
   * withdrawn if its owner is still in the gossip catalog but the instance is gone, no longer
   * accepts traffic, or has changed its address or port.
   */
  private Predicate<ServiceEntry> withdrawn(String service) {
    ServiceView originals = gossip.service(service);
    Set<Endpoint> serving = endpoints(originals, MemberCopies::acceptsTraffic);
    Set<Endpoint> healthy = endpoints(originals, MemberCopies::isHealthy);
    return copy -> {
      InstanceIdentity identity = identityOf(copy);
      String owner = identity.member().orElse("");
      Set<Endpoint> matching = copy.instance().drainingUntil().isPresent() ? healthy : serving;
      return gossip.node(owner).isPresent()
          && (isMember(owner, MemberCopies::registers) || history.hasRegistered(owner))
          && (hasMovedOwner(copy) || !matching.contains(Endpoint.of(identity, copy)));
    };
  }

  private static Set<Endpoint> endpoints(ServiceView originals, Predicate<ServiceEntry> filter) {
    return originals.entries().stream().filter(filter).map(Endpoint::ofOriginal).collect(toSet());
  }

  /**
   * Returns whether Consul lists no usable instance even though gossip shows one that should be
   * registered there.
   */
  boolean lacksExpectedInstance(ServiceView copies) {
    return hasNoUsableInstance(copies) && areExpected(copies.service());
  }

  /** Returns whether none of the view's instances accepts traffic. */
  static boolean hasNoUsableInstance(ServiceView view) {
    return view.entries().stream().noneMatch(MemberCopies::acceptsTraffic);
  }

  /**
   * Returns whether gossip shows a usable instance of this service that its owner should have
   * registered in Consul.
   */
  boolean areExpected(String service) {
    return gossip.service(service).entries().stream()
        .anyMatch(entry -> acceptsTraffic(entry) && isRegisteredAndHealthy(entry));
  }

  private boolean isRegisteredAndHealthy(ServiceEntry original) {
    return isHealthy(original)
        && !Origin.Kind.MDNS.marks(original.instance())
        && isMember(original.node().name(), MemberCopies::registers);
  }

  /**
   * Returns the freshness of the gossip-based correction to Consul's view. Outdated gossip matters
   * in only three cases. First, an instance's owner appears to have crashed but may still refute
   * the suspicion. Second, gossip is stale, so an instance is still shown as healthy even though it
   * may be gone. Third, the view has no healthy instance and {@linkplain #freshnessOfAbsence may be
   * incomplete}.
   */
  Freshness freshnessOfCorrection(ServiceView copies) {
    Freshness originals = gossip.service(copies.service()).freshness();
    if (originals.isCurrent()) {
      return originals;
    }
    Predicate<ServiceEntry> uncertain = this::hasCrashedOwner;
    // Skip this if the freshness is unknown, because the gossip entries may just not have arrived
    // yet.
    if (originals.isStale()) {
      Predicate<ServiceEntry> contradicted =
          withdrawn(copies.service()).or(this::hasUnreachableOwner);
      uncertain = uncertain.or(contradicted.and(MemberCopies::isHealthy));
    }
    if (copies.entries().stream().anyMatch(uncertain)) {
      return originals;
    }
    return hasNoUsableInstance(corrected(copies))
        ? freshnessOfAbsence(originals)
        : Freshness.CURRENT;
  }

  /**
   * Returns the freshness to report when gossip shows no instances beyond those in Consul. If this
   * member has not found its cluster, it trusts Consul alone and reports the result as current,
   * because it may never find the cluster.
   */
  static Freshness freshnessOfAbsence(Freshness originals) {
    return originals.isStale() || Cause.LOADING.explains(originals) ? originals : Freshness.CURRENT;
  }

  /**
   * Removes outdated instances from a prepared query result. All entries in a result belong to the
   * same service and datacenter.
   */
  PreparedQueryResult corrected(PreparedQueryResult result) {
    if (result.entries().isEmpty() || !isInThisDatacenter(result.entries().get(0))) {
      return result;
    }
    String service = result.entries().get(0).instance().service();
    ServiceView selected = ServiceView.of(service, result.entries(), result.freshness());
    List<ServiceEntry> kept = selected.select(outdated(service).negate());
    Freshness correction = kept.isEmpty() ? ALL_ENDED : freshnessOfCorrection(selected);
    return new PreparedQueryResult(kept, result.ttl(), result.freshness().and(correction));
  }

  private boolean isInThisDatacenter(ServiceEntry entry) {
    String datacenter = entry.node().datacenter();
    return gossip.nodes().stream().anyMatch(node -> Names.equal(node.datacenter(), datacenter));
  }

  private boolean hasGoneOwner(ServiceEntry copy) {
    return isMember(identityOf(copy).member().orElse(""), this::isGone);
  }

  private boolean hasMovedOwner(ServiceEntry copy) {
    return copy.instance().address().isEmpty()
        && history.hasLeft(identityOf(copy).member().orElse(""), copy.address());
  }

  /**
   * Returns whether the entry's owner has failed or is partitioned from the local member. Isolation
   * is checked separately because a member detects it long before it declares all of its peers
   * dead.
   */
  private boolean hasUnreachableOwner(ServiceEntry copy) {
    boolean isolated = Cause.UNAVAILABLE.explains(gossip.freshness());
    return isMember(
        identityOf(copy).member().orElse(""),
        owner -> owner.status() == Status.FAILED || (isolated && owner.status() == Status.ALIVE));
  }

  private boolean hasCrashedOwner(ServiceEntry copy) {
    return identityOf(copy).member().flatMap(gossip::node).filter(NodeEntry::crashed).isPresent();
  }

  /**
   * Returns whether the member has left or failed. A failure is trusted only while the gossip
   * catalog is current, because otherwise the local network may be at fault. The catalog snapshot
   * can lag behind the member list, so both must show the failure.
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
    return members.apply(name).filter(condition).isPresent();
  }

  static boolean registers(ClusterMember member) {
    return member.tags().containsKey(ClusterMember.ACCESS_TAG);
  }

  private static boolean isHealthy(ServiceEntry entry) {
    return entry.instance().health() != HealthStatus.CRITICAL;
  }

  private static boolean acceptsTraffic(ServiceEntry entry) {
    return isHealthy(entry) && entry.instance().drainingUntil().isEmpty();
  }
}
