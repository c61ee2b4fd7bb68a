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
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.cluster.ClusterMember.Status;
import io.paceline.validation.Names;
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
 * Compares Consul's copies of the members' instances with the originals in gossip, at one moment
 * (rule A2). A copy is behind for as long as its owner cannot write to Consul. Gossip only
 * withdraws instances from an answer: Consul's ACLs decide which ones it may have. Thread-safe.
 */
final class MemberCopies {
  /** No denial: the query might have failed over if Consul had known. */
  private static final Freshness ALL_ENDED =
      Cause.NOT_WRITTEN.unknown(
          "the prepared query has selected only instances that gossip contradicts");

  private final CatalogSnapshot gossip;
  private final Function<String, Optional<ClusterMember>> members;
  private final String cluster;
  private final MemberHistory history;

  /**
   * @param cluster identifies this cluster's records in Consul
   */
  MemberCopies(
      CatalogSnapshot gossip,
      Function<String, Optional<ClusterMember>> members,
      String cluster,
      MemberHistory history) {
    this.gossip = gossip;
    this.members = members;
    this.cluster = cluster;
    this.history = history;
  }

  /** Returns the identity of an entry of Consul's catalog. */
  InstanceIdentity identityOf(ServiceEntry copy) {
    return InstanceIdentity.ofConsul(
        copy, cluster, name -> isMember(name, InstanceIdentity::isOfPool));
  }

  /** Returns the members whose state may matter for the comparison of these two views. */
  Set<String> owners(ServiceView originals, ServiceView copies) {
    Set<String> owners = new HashSet<>();
    originals.entries().forEach(original -> owners.add(original.node().name()));
    for (ServiceEntry copy : copies.entries()) { // a member of Consul's pool has its node's name
      owners.add(InstanceIdentity.registrant(copy.node(), cluster).orElse(copy.node().name()));
    }
    return owners;
  }

  /**
   * Consul's entries of a service as far as gossip can correct them. An {@linkplain #outdated
   * outdated} copy turns critical or drains if its original does, and is omitted otherwise. A
   * critical copy stays, so that monitoring sees it.
   *
   * @return the same view if no copy is outdated
   */
  ServiceView corrected(ServiceView copies) {
    if (copies.isEmpty()) {
      return copies;
    }
    Predicate<ServiceEntry> wrong = outdated(copies.service()).and(MemberCopies::isHealthy);
    if (copies.entries().stream().noneMatch(wrong)) {
      return copies;
    }
    Map<String, ServiceEntry> originals =
        byIdentity(gossip.service(copies.service()), InstanceIdentity::ofGossip);
    List<ServiceEntry> corrected = new ArrayList<>();
    for (ServiceEntry copy : copies.entries()) {
      ServiceEntry original = originals.get(identityOf(copy).key());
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
   * The identities of the healthy originals whose copies differ in what callers select by. A
   * missing copy counts only if no other takes calls, because ACLs may refuse it for good.
   *
   * @param copies already {@linkplain #corrected(ServiceView) corrected}
   */
  Set<String> unwritten(ServiceView copies) {
    List<ServiceEntry> originals =
        gossip.service(copies.service()).select(this::isRegisteredAndHealthy);
    if (originals.isEmpty()) {
      return Set.of();
    }
    Map<String, ServiceEntry> written = byIdentity(copies, this::identityOf);
    boolean noneTakesCalls = isDenial(copies);
    Set<String> unwritten = new HashSet<>();
    for (ServiceEntry original : originals) {
      String key = InstanceIdentity.ofGossip(original).key();
      ServiceEntry copy = written.get(key);
      if (copy == null ? noneTakesCalls : !isSelectedAlike(original.instance(), copy.instance())) {
        unwritten.add(key);
      }
    }
    return unwritten;
  }

  private static boolean isSelectedAlike(ServiceInstance original, ServiceInstance copy) {
    return original.health() == copy.health()
        && original.drainingUntil().isPresent() == copy.drainingUntil().isPresent()
        && original.address().equals(copy.address())
        && original.port() == copy.port()
        && (original.enableTagOverride() || original.tags().equals(copy.tags()));
  }

  private static Map<String, ServiceEntry> byIdentity(
      ServiceView view, Function<ServiceEntry, InstanceIdentity> identity) {
    Map<String, ServiceEntry> entries = new HashMap<>();
    view.entries().forEach(entry -> entries.put(identity.apply(entry).key(), entry));
    return entries;
  }

  /**
   * Accepts the entries of this service in Consul that gossip knows to take no calls. A copy that
   * drains like its original is not outdated.
   */
  Predicate<ServiceEntry> outdated(String service) {
    Predicate<ServiceEntry> ownerIsGone = this::hasGoneOwner;
    return gossip.service(service).freshness().isCurrent()
        ? ownerIsGone.or(withdrawn(service))
        : ownerIsGone;
  }

  /**
   * Accepts the copies whose owner is in gossip, but has no such instance there that takes calls,
   * or has left the address of the copy.
   */
  private Predicate<ServiceEntry> withdrawn(String service) {
    ServiceView originals = gossip.service(service);
    Set<String> serving = identities(originals, MemberCopies::takesCalls);
    Set<String> healthy = identities(originals, MemberCopies::isHealthy);
    return copy -> {
      InstanceIdentity identity = identityOf(copy);
      String owner = identity.member().orElse("");
      Set<String> matching = copy.instance().drainingUntil().isPresent() ? healthy : serving;
      return gossip.node(owner).isPresent()
          && (isMember(owner, MemberCopies::registers) || history.hasRegistered(owner))
          && (hasMovedOwner(copy) || !matching.contains(identity.key()));
    };
  }

  private static Set<String> identities(ServiceView originals, Predicate<ServiceEntry> filter) {
    return originals.entries().stream()
        .filter(filter)
        .map(entry -> InstanceIdentity.ofGossip(entry).key())
        .collect(toSet());
  }

  /**
   * Whether no copy takes calls, although a member that registers in Consul has such an instance.
   */
  boolean lackWhatMembersHave(ServiceView copies) {
    return isDenial(copies) && areExpected(copies.service());
  }

  /** Returns whether no instance of the view takes calls. */
  static boolean isDenial(ServiceView view) {
    return view.entries().stream().noneMatch(MemberCopies::takesCalls);
  }

  /** Whether a member has a healthy instance of this service, and registers it in Consul. */
  boolean areExpected(String service) {
    return gossip.service(service).entries().stream()
        .anyMatch(entry -> takesCalls(entry) && isRegisteredAndHealthy(entry));
  }

  private boolean isRegisteredAndHealthy(ServiceEntry original) {
    return isHealthy(original)
        && !Origin.Kind.MDNS.marks(original.instance())
        && isMember(original.node().name(), MemberCopies::registers);
  }

  /**
   * How certain the correction of Consul's view is. It depends on gossip if a member has crashed,
   * because it may yet refute that, and if a healthy copy has no original: while gossip is stale,
   * such a copy is shown although it may have ended.
   */
  Freshness freshnessOfCorrection(ServiceView copies) {
    Freshness originals = gossip.service(copies.service()).freshness();
    if (originals.isCurrent()) {
      return originals;
    }
    Predicate<ServiceEntry> doubtful = this::hasCrashedOwner;
    if (originals.isStale()) { // if it is unknown, the originals may not have arrived yet
      Predicate<ServiceEntry> contradicted = withdrawn(copies.service()).or(this::hasFailedOwner);
      doubtful = doubtful.or(contradicted.and(MemberCopies::isHealthy));
    }
    return copies.entries().stream().anyMatch(doubtful) ? originals : Freshness.CURRENT;
  }

  /** The result of a prepared query, which is of one service in one datacenter, corrected. */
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

  private boolean hasFailedOwner(ServiceEntry copy) {
    return isMember(identityOf(copy).member().orElse(""), owner -> owner.status() == Status.FAILED);
  }

  private boolean hasCrashedOwner(ServiceEntry copy) {
    return identityOf(copy).member().flatMap(gossip::node).filter(NodeEntry::crashed).isPresent();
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
    return members.apply(name).filter(condition).isPresent();
  }

  static boolean registers(ClusterMember member) {
    return member.tags().containsKey(ClusterMember.ACCESS_TAG);
  }

  private static boolean isHealthy(ServiceEntry entry) {
    return entry.instance().health() != HealthStatus.CRITICAL;
  }

  private static boolean takesCalls(ServiceEntry entry) {
    return isHealthy(entry) && entry.instance().drainingUntil().isEmpty();
  }
}
