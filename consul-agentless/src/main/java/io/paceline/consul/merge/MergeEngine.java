package io.paceline.consul.merge;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.MemorySource;
import io.paceline.common.validation.Names;
import io.paceline.consul.client.Alarm;
import io.paceline.consul.client.ConsulDriver;
import io.paceline.consul.cluster.Cluster;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.merge.Ownership.Owner;
import io.paceline.consul.read.ConsulSource;
import io.paceline.consul.read.NameList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the gossip and Consul catalogs (rule A2).
 *
 * <p>{@link Ownership} decides which catalog is authoritative for a service. When a member runs an
 * instance of a Consul-owned service, the instance exists twice: the <em>original</em> in gossip,
 * and the <em>copy</em> that the member registered in Consul. Gossip sees changes first, but only
 * Consul enforces ACLs. Therefore, <b>gossip can remove an instance from Consul's result but never
 * add one. If any other difference lasts longer than a normal write, the result is marked as not
 * current</b>. {@link MemberCopies} does the comparison, and docs/reference/consul.md lists all
 * cases.
 *
 * <p>When a source is unreachable, only the services that it might own become stale or unknown.
 *
 * <p>Merging is incremental: a service is recomputed only if it changed in either source or a
 * member hosting it changed. All services are recomputed only when a source's overall freshness
 * changes.
 *
 * <p>The engine has no clock or thread of its own. Except where noted, it is confined to the {@link
 * ConsulDriver} thread.
 */
final class MergeEngine {
  private static final Freshness OWNER_UNKNOWN =
      Cause.NOT_LOADED.unknown("the names of Consul's services are not known");
  private static final Freshness NOT_WRITTEN =
      Cause.NOT_WRITTEN.unknown("a member has an instance that has not reached Consul");
  private static final CatalogSnapshot EMPTY = new SnapshotBuilder().snapshot();

  private final Cluster peers;
  private final CatalogSource gossip;
  private final ConsulSource consul;
  private final Ownership ownership;
  private final String cluster;
  private final MemorySource published;
  private final ConsulDriver driver;
  private final long startedAt;
  private final Alarm overdue;

  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final MergedNodes nodes = new MergedNodes();
  private final ServicesByMember byMember = new ServicesByMember();
  private final MemberHistory history = new MemberHistory();
  private final PendingWrites pending = new PendingWrites();

  /** The services that are unknown until an in-flight write reaches Consul. Thread-safe. */
  private final Set<String> awaited = new ConcurrentSkipListSet<>(Names.ORDER);

  /** The services to recompute in the next merge. */
  private final Set<String> changed = new TreeSet<>(Names.ORDER);

  /** The view last written to the builder for each service with instances in either source. */
  private final Map<String, ServiceView> shown = new TreeMap<>(Names.ORDER);

  /** The services that exist in gossip but are not known to exist in Consul. */
  private final Set<String> unclaimed = new TreeSet<>(Names.ORDER);

  /** Whether the first read of Consul's service names is still pending. */
  private volatile boolean awaitsNames = true;

  private @Nullable NameList nameList;
  private CatalogSnapshot originals = EMPTY;
  private CatalogSnapshot inConsul = EMPTY;
  private boolean closed;

  /** The sum of the gossip and Consul snapshot versions as of the last merge. */
  private volatile long mergedVersions = -1;

  /**
   * Creates the engine and publishes an empty snapshot with unknown freshness. May be called from
   * any thread.
   */
  MergeEngine(
      Cluster peers,
      CatalogSource gossip,
      ConsulSource consul,
      Ownership ownership,
      String cluster,
      MemorySource published) {
    this.peers = peers;
    this.gossip = gossip;
    this.consul = consul;
    this.ownership = ownership;
    this.cluster = cluster;
    this.published = published;
    this.driver = consul.servers().driver();
    this.startedAt = driver.nanoTime();
    this.overdue = new Alarm(driver, this::onWriteOverdue);
    SnapshotBuilder nothing = new SnapshotBuilder();
    nothing.freshness(OWNER_UNKNOWN);
    published.publish(nothing.snapshot());
  }

  void start() {
    if (ownership.showsGossip()) {
      nameList = new NameList(consul.servers(), ownership.names(), this::onNames);
    }
  }

  /** Marks a service for the next merge because its Consul entries may have changed. */
  void onCopiesChanged(String service) {
    changed.add(service);
  }

  void onMemberChanged(ClusterMember member) {
    changed.addAll(byMember.of(member.name()));
    history.update(member);
  }

  private void onNames() {
    changed.addAll(unclaimed);
    merge();
  }

  private void onWriteOverdue() {
    changed.addAll(pending.services());
    merge();
  }

  /** Returns whether a source has changed since the last merge. Thread-safe. */
  boolean isBehind() {
    return mergedVersions < gossip.snapshot().version() + consul.snapshot().version();
  }

  /** Returns whether an unknown service may become known after a short wait. Thread-safe. */
  boolean isAboutToKnow(String service) {
    return isAboutToChange() || awaited.contains(service);
  }

  /**
   * Returns whether a merge is pending or Consul's service names are still loading. Thread-safe.
   */
  boolean isAboutToChange() {
    return awaitsNames || isBehind();
  }

  /** Returns a helper that compares Consul entries with the current gossip state. Thread-safe. */
  MemberCopies copies() {
    return copies(gossip.snapshot());
  }

  private MemberCopies copies(CatalogSnapshot inGossip) {
    return new MemberCopies(inGossip, peers::member, peers.localName(), cluster, history);
  }

  /** Merges pending changes and publishes the result. */
  void merge() {
    if (closed) {
      return;
    }
    takeSnapshots();
    MemberCopies copies = copies(originals);
    for (String service : changed) {
      mergeService(service, copies);
    }
    changed.clear();
    CatalogSnapshot inGossip = ownership.showsGossip() ? originals : EMPTY;
    nodes.update(inGossip, inConsul, builder);
    pending.untilNextOverdue(driver.nanoTime()).ifPresent(left -> overdue.set(left.toNanos()));
    boolean hasNames = nameList == null || nameList.hasResponse();
    if (nameList != null) {
      nameList.setContested(!unclaimed.isEmpty());
    }
    published.publish(
        new MergedSnapshot(
            published.snapshot().version() + 1,
            builder.snapshot(),
            inGossip,
            inConsul,
            ownership,
            missingAsPartial(inGossip.freshness()).and(inConsul.freshness()),
            missingAsPartial(inGossip.sourceFreshness())
                .and(inConsul.sourceFreshness())
                .and(
                    hasNames || ownership.names().isComplete() ? Freshness.CURRENT : OWNER_UNKNOWN),
            peers.localName()));
    mergedVersions = originals.version() + inConsul.version();
    awaitsNames = nameList != null && nameList.isFirstRead() && !isConsulUnreachable();
    published.notifyListeners(); // waiting lookups may be able to complete now
  }

  /**
   * Reports a gossip catalog that could not be loaded as merely partial. This lets a member that
   * cannot find its cluster still serve Consul's part of the catalog.
   */
  private Freshness missingAsPartial(Freshness ofGossip) {
    boolean missing = ofGossip.isUnknown() || Cause.wasNeverComplete(ofGossip);
    return missing && !Cause.LOADING.explains(ofGossip)
        ? Cause.UNAVAILABLE.partial(startedAt, ofGossip.reason())
        : ofGossip;
  }

  /** Takes a snapshot of both sources and marks the services that need to be recomputed. */
  private void takeSnapshots() {
    CatalogSnapshot gossipBefore = originals;
    CatalogSnapshot consulBefore = inConsul;
    originals = gossip.snapshot();
    inConsul = consul.snapshot();
    for (Difference<NodeEntry> node : Difference.ofNodes(gossipBefore.nodes(), originals.nodes())) {
      changed.addAll(byMember.of(node.latest().name()));
      if (node.after() != null) {
        history.update(node.latest());
      } else if (peers.member(node.latest().name()).isEmpty()) {
        history.forget(node.latest().name());
      }
    }
    for (Difference<ServiceView> view :
        Difference.ofServices(gossipBefore.services(), originals.services())) {
      onOriginalsChanged(view);
    }
    Difference.ofServices(gossipBefore.unknownServices(), originals.unknownServices())
        .forEach(view -> changed.add(view.latest().service()));
    if (!gossipBefore.freshness().equals(originals.freshness())
        || !consulBefore.freshness().equals(inConsul.freshness())
        || !consulBefore.sourceFreshness().equals(inConsul.sourceFreshness())) {
      changed.addAll(shown.keySet());
      inConsul.services().forEach(view -> changed.add(view.service()));
    }
  }

  private void onOriginalsChanged(Difference<ServiceView> view) {
    String service = view.latest().service();
    changed.add(service);
    if (ownership.of(service) != Owner.GOSSIP
        && !inConsul.service(service).freshness().isUnknown()
        && !Difference.ofService(view.before(), view.after()).isEmpty()) {
      consul.expectChange(service);
    }
  }

  private void mergeService(String service, MemberCopies copies) {
    ServiceView gossipView = originals.service(service);
    ServiceView consulView = inConsul.service(service);
    if (nameList != null && !consulView.isEmpty()) {
      // Record the name as Consul's now instead of waiting for the next name list refresh.
      nameList.add(service);
    }
    Owner owner = ownership.of(service);
    boolean compared = owner == Owner.CONSUL || owner == Owner.BOTH;
    byMember.set(service, compared ? copies.owners(gossipView, consulView) : Set.of());
    if (compared || gossipView.isEmpty()) {
      unclaimed.remove(service);
    } else {
      unclaimed.add(service);
    }
    boolean hiddenInGossip = !ownership.showsGossip() && !copies.areExpected(service);
    if (consulView.isEmpty() && (gossipView.isEmpty() || hiddenInGossip)) {
      forget(service);
      return;
    }
    ServiceView merged =
        switch (owner) {
          case BOTH -> union(gossipView, consulView, copies);
          case CONSUL -> corrected(consulView, copies);
          case GOSSIP ->
              isConsulUnreachable() ? gossipView : degraded(gossipView, consulView.freshness());
          case UNKNOWN -> ServiceView.of(service, List.of(), OWNER_UNKNOWN);
        };
    show(service, merged);
    if (merged.freshness().equals(NOT_WRITTEN) && pending.isInFlight(service, driver.nanoTime())) {
      awaited.add(service);
    } else {
      awaited.remove(service);
    }
  }

  /**
   * Returns whether Consul is unreachable. If so, we cannot verify that a service is still absent
   * from it.
   */
  private boolean isConsulUnreachable() {
    Freshness contact = inConsul.sourceFreshness();
    return !contact.isCurrent() && !Cause.NOT_LOADED.explains(contact);
  }

  /**
   * Returns the instances of a shared service. If both catalogs have an instance, the gossip
   * version wins.
   */
  private static ServiceView union(
      ServiceView gossipView, ServiceView consulView, MemberCopies copies) {
    Predicate<ServiceEntry> outdated = copies.outdated(gossipView.service());
    Set<String> known = new HashSet<>();
    gossipView.entries().forEach(entry -> known.add(InstanceIdentity.ofGossip(entry).key()));
    Set<ServiceEntry> both = new TreeSet<>(ServiceView.ORDER);
    for (ServiceEntry entry : consulView.entries()) {
      if (!outdated.test(entry) && known.add(copies.identityOf(entry).key())) {
        both.add(entry);
      }
    }
    both.addAll(gossipView.entries());
    return ServiceView.of(
        gossipView.service(),
        List.copyOf(both),
        gossipView.freshness().and(consulView.freshness()));
  }

  /**
   * Returns Consul's view, corrected using gossip. The view is marked stale if a member's write to
   * Consul is overdue.
   *
   * <p>If gossip has a usable instance but Consul has none, the service is marked unknown
   * immediately. The exception is a service that really had no usable instances until now; its
   * first instance gets the normal grace period to reach Consul.
   */
  private ServiceView corrected(ServiceView consulView, MemberCopies copies) {
    String service = consulView.service();
    ServiceView kept = copies.corrected(consulView);
    boolean current = consulView.freshness().isCurrent();
    Freshness written =
        pending.update(service, current ? copies.unwritten(kept) : Set.of(), driver.nanoTime());
    ServiceView before = published.snapshot().service(service);
    boolean steady =
        current
            && kept.equals(consulView)
            && before.freshness().isCurrent()
            && MemberCopies.hasNoUsableInstance(before);
    return degraded(
        kept,
        !steady && copies.lacksExpectedInstance(kept)
            ? NOT_WRITTEN
            : copies.freshnessOfCorrection(consulView).and(written));
  }

  private static ServiceView degraded(ServiceView view, Freshness staleness) {
    return view.withFreshness(view.freshness().and(staleness));
  }

  private void show(String service, ServiceView view) {
    for (Difference<ServiceEntry> change : Difference.ofService(shown.put(service, view), view)) {
      ServiceEntry entry = change.latest();
      if (change.after() == null) {
        builder.remove(service, entry.node().name(), entry.instance().id());
      } else {
        builder.put(entry);
      }
    }
    builder.freshness(service, view.freshness());
  }

  private void forget(String service) {
    if (shown.remove(service) != null) {
      pending.forget(service);
      awaited.remove(service);
      builder.replace(service, List.of());
      builder.resetFreshness(service);
    }
  }

  /** Cancels all timers and requests. The last snapshot remains readable. */
  void close() {
    closed = true;
    overdue.cancel();
    if (nameList != null) {
      nameList.close();
    }
  }
}
