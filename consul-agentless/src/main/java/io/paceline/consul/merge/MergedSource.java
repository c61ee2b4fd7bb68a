package io.paceline.consul.merge;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toCollection;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.Failover;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.ExpectedAnswer;
import io.paceline.catalog.source.ForwardedLookups;
import io.paceline.catalog.source.MemorySource;
import io.paceline.catalog.source.SourceListener;
import io.paceline.concurrent.CoalescedTask;
import io.paceline.concurrent.Futures;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.concurrent.SharedThreads;
import io.paceline.consul.cluster.Cluster;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.read.ConsulNames;
import io.paceline.consul.read.ConsulSource;
import io.paceline.consul.read.NameList;
import io.paceline.consul.read.ServiceNameStore;
import io.paceline.validation.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A merged view of the gossip catalog and Consul's catalog. One of three rules applies to each
 * service:
 *
 * <ol>
 *   <li>A shared service ({@link SharedServices}) has the instances of both. For an instance in
 *       both, gossip wins.
 *   <li>Any other service that Consul has had since the start comes from Consul only. Consul's ACLs
 *       protect it, and gossip has none. A {@code RegistrySync} keeps the local member's instances
 *       current.
 *   <li>A service unknown to Consul comes from gossip.
 * </ol>
 *
 * <p>Any member can link another datacenter, so only the services of rules 1 and 3 fail over.
 *
 * <p>Consul's copy of a member's instance takes no calls once the member is gone or has withdrawn
 * it: gossip knows first, and the write to Consul may be late or refused. If any other change of
 * the instance does not arrive, the service is stale.
 *
 * <p>A node that Consul has comes from Consul, even if a member has the same name. A member that
 * has registered in Consul is found by both of its names, but listed only by that in Consul.
 *
 * <p>A service is as fresh as the sources that could have it: one of Consul's depends on gossip
 * only where the two disagree, and every other depends on both. Consul's catalog follows only what
 * is asked for; see {@link ConsulSource}. Thread-safe; no method blocks. A dedicated thread merges.
 */
public final class MergedSource implements CatalogSource {
  private static final Freshness OWNER_UNKNOWN =
      Cause.NOT_LOADED.unknown("the names of Consul's services are not known");
  private static final Freshness NOT_WRITTEN =
      Cause.NOT_WRITTEN.unknown("a member has an instance that has not reached Consul");

  private final Cluster peers;
  private final boolean showsGossip;
  private final CatalogSource memberServices;
  private final CatalogSource gossip; // the same, or empty if they are not shown
  private final ConsulSource consul;
  private final SharedServices shared;
  private final String cluster;
  private final Predicate<String> inPool;

  private final MemorySource published = new MemorySource();
  private final ExecutorService merging =
      Executors.newSingleThreadExecutor(new OwnedThreads("paceline-consul-merge"));
  private final List<Subscription> sources = new ArrayList<>();
  private final CoalescedTask update =
      new CoalescedTask("the merge with Consul", () -> this.update.call(this::merge), merging);

  private final ConsulNames names;
  private final NameList nameList;
  private final AwaitedCopies awaited = new AwaitedCopies();

  /** Settled when the first list of names is merged. */
  private final ExpectedAnswer firstNames = new ExpectedAnswer();

  /** The sum of the versions of both catalogs in the published snapshot. */
  private volatile long mergedVersions = -1;

  private volatile CompletableFuture<Void> timer = Futures.DONE;
  private volatile @Nullable MemberCopies lastCopies; // set before the start returns

  // owned by the merging thread
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private Collection<NodeEntry> ourNodes = List.of();
  private Collection<NodeEntry> theirNodes = List.of();
  private final Map<String, ServiceView> unshared = new TreeMap<>(Names.ORDER);
  private final Map<String, NodeEntry> registered = new HashMap<>(); // by member
  private final FormerAddresses moves = new FormerAddresses();
  private final PendingWrites pending = new PendingWrites();
  private Set<String> listed = Set.of();

  private MergedSource(
      Cluster peers,
      boolean showsGossip,
      ServiceCatalog consul,
      SharedServices shared,
      String cluster,
      ServiceNameStore store) {
    this.peers = peers;
    this.showsGossip = showsGossip;
    this.memberServices = CatalogFront.of(peers.catalog()).source();
    this.gossip = showsGossip ? memberServices : new MemorySource();
    this.consul = ConsulSource.of(consul);
    this.shared = shared;
    this.cluster = cluster;
    this.inPool = name -> peers.member(name).map(InstanceIdentity::isOfPool).orElse(false);
    this.names = new ConsulNames(store);
    this.nameList = new NameList(this.consul.servers(), names, update::wake);
  }

  /**
   * Starts merging. The caller closes both catalogs, after this one.
   *
   * @param shared the services that have instances in both
   * @param cluster as in {@link RegistrationConfig}; identifies this cluster's records in Consul
   * @param store keeps the names of Consul's services, for a start while Consul is unreachable
   */
  public static MergedSource start(
      Cluster peers,
      ServiceCatalog consul,
      SharedServices shared,
      String cluster,
      ServiceNameStore store) {
    MergedSource merged = new MergedSource(peers, true, consul, shared, cluster, store).listen();
    merged.nameList.start();
    return merged;
  }

  /** Shows only Consul's services, without the instances of dead members. See {@link #start}. */
  public static MergedSource startWithoutGossipServices(
      Cluster peers, ServiceCatalog consul, String cluster) {
    return new MergedSource(
            peers, false, consul, SharedServices.NONE, cluster, ServiceNameStore.NONE)
        .listen();
  }

  private MergedSource listen() {
    sources.add(peers.listen(member -> update.wake(), merging));
    sources.add(
        memberServices.subscribe(
            new SourceListener(
                update::wake, () -> update.flush().thenCompose(done -> published.delivered()))));
    sources.add(consul.subscribe(SourceListener.of(update::wake)));
    afterMerge(this::merge).join(); // the initial, empty snapshot would be current
    return this;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return published.snapshot();
  }

  @Override
  public Subscription subscribe(SourceListener listener) {
    return published.subscribe(listener);
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return consul.caughtUp().thenCompose(overlaid -> merged());
  }

  /** The conditions are read in the order in which an answer passes them, so none is missed. */
  @Override
  public boolean request(String service) {
    boolean pendingInConsul = consul.request(service);
    return snapshot().service(service).freshness().isUnknown()
        && (pendingInConsul
            || gossip.request(service)
            || firstNames.isPending()
            || mergedVersions < sourceVersions()
            || awaited.isPending(service));
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return consul
        .forwardedLookups()
        .map(lookups -> new CorrectedLookups(lookups, () -> requireNonNull(lastCopies)));
  }

  /** In Consul, a member's node may have another name. */
  @Override
  public void requestProbe(ServiceEntry entry) {
    String member =
        InstanceIdentity.ofConsul(entry, cluster, inPool).member().orElse(entry.node().name());
    memberServices
        .snapshot()
        .node(member)
        .ifPresent(node -> memberServices.requestProbe(ServiceEntry.of(entry.instance(), node)));
  }

  @Override
  public Subscription retain(String service) {
    return consul.retain(service);
  }

  private long sourceVersions() {
    return gossip.snapshot().version() + consul.snapshot().version();
  }

  /** Completes when the snapshot has what both catalogs show now. */
  private CompletableFuture<Void> merged() {
    long wanted = sourceVersions();
    return mergedVersions >= wanted ? Futures.DONE : afterMerge(() -> mergeUpTo(wanted));
  }

  /** Code that is chained to the result must not run on the merging thread. */
  private CompletableFuture<Void> afterMerge(Runnable merge) {
    return Tasks.runUnlessClosed(merging, () -> update.call(merge))
        .thenRunAsync(() -> {}, SharedThreads.EXECUTOR);
  }

  private void mergeUpTo(long versions) {
    if (mergedVersions < versions) {
      merge();
    }
  }

  /**
   * Merges all services, because a failed member may affect any of them. An unchanged service keeps
   * its view. Changes during a merge trigger one more merge.
   */
  private void merge() {
    boolean hasNames = !showsGossip || nameList.hasResponse();
    CatalogSnapshot ours = gossip.snapshot();
    CatalogSnapshot theirs = consul.snapshot();
    CatalogSnapshot originals = showsGossip ? ours : memberServices.snapshot();
    List<ClusterMember> members = peers.members();
    moves.update(originals.nodes(), members);
    MemberCopies copies = new MemberCopies(originals, members, cluster, moves);
    lastCopies = copies;
    Set<String> now = new TreeSet<>(Names.ORDER);
    originals.services().stream()
        .map(ServiceView::service)
        .filter(service -> showsGossip || copies.areExpected(service))
        .forEach(now::add);
    theirs.services().forEach(view -> now.add(view.service()));
    listed.stream().filter(service -> !now.contains(service)).forEach(this::forget);
    listed = now;
    long nowNanos = System.nanoTime();
    now.forEach(
        name -> mergeService(name, ours.service(name), theirs.service(name), copies, nowNanos));
    pending.untilNextOverdue(nowNanos).ifPresent(this::mergeAgainAfter);
    mergeNodes(ours, theirs);
    boolean namesRead = hasNames || names.isComplete();
    Freshness sources =
        ours.sourceFreshness()
            .and(theirs.sourceFreshness())
            .and(namesRead ? Freshness.CURRENT : OWNER_UNKNOWN);
    CatalogSnapshot merged = builder.snapshot();
    published.publish(
        new Snapshot(snapshot().version() + 1, merged, ours, theirs, sources, peers.localName()));
    awaited.update(
        now.stream()
            .filter(service -> merged.service(service).freshness().isUnknown())
            .filter(service -> Cause.NOT_WRITTEN.explains(merged.service(service).freshness()))
            .filter(service -> theirs.service(service).freshness().isCurrent())
            .collect(toCollection(() -> new TreeSet<>(Names.ORDER))));
    mergedVersions = ours.version() + theirs.version();
    if (hasNames) {
      firstNames.settle();
    }
    published.notifyListeners(); // fewer answers may be pending now
  }

  /**
   * Consul's view with what gossip can correct. It is stale if a member's change is overdue.
   *
   * <p>A service that is left without an instance that takes calls, although a member has one, is
   * unknown at once if Consul has a reason to be behind: after a start or an outage, or while it
   * has outdated copies. At other times the difference is at first the usual round trip.
   */
  private ServiceView corrected(
      String service, ServiceView theirs, MemberCopies copies, long nowNanos) {
    ServiceView kept = copies.corrected(theirs);
    boolean current = theirs.freshness().isCurrent();
    Freshness written =
        pending.update(service, current ? copies.unwritten(kept) : Set.of(), nowNanos);
    boolean steady =
        current && kept.equals(theirs) && snapshot().service(service).freshness().isCurrent();
    Freshness doubt =
        !steady && copies.lackWhatMembersHave(kept)
            ? NOT_WRITTEN
            : copies.freshnessOfCorrection(theirs).and(written);
    return kept.withFreshness(theirs.freshness().and(doubt));
  }

  /** No source reports that a write has become overdue. */
  private void mergeAgainAfter(Duration delay) {
    if (timer.isDone()) { // otherwise it is set for an earlier write
      timer = SharedThreads.completeAfter(delay, new CompletableFuture<>(), null);
      var unused = timer.thenRun(update::wake);
    }
  }

  private void forget(String service) {
    unshared.remove(service);
    pending.forget(service);
    builder.replace(service, List.of());
    builder.resetFreshness(service);
  }

  /** Lists a member only if Consul's node for its host is not listed. */
  private void mergeNodes(CatalogSnapshot ours, CatalogSnapshot theirs) {
    Set<String> changed = new HashSet<>();
    Difference.ofNodes(ourNodes, ours.nodes()).forEach(one -> changed.add(one.latest().name()));
    for (Difference<NodeEntry> change : Difference.ofNodes(theirNodes, theirs.nodes())) {
      changed.add(change.latest().name());
      NodeEntry before = change.before();
      NodeEntry after = change.after();
      if (before != null) {
        MemberNode.registrant(before).ifPresent(changed::add);
        MemberNode.registrant(before).ifPresent(member -> registered.remove(member, before));
      }
      if (after != null) {
        MemberNode.registrant(after).ifPresent(changed::add);
        MemberNode.registrant(after).ifPresent(member -> registered.put(member, after));
      }
    }
    ourNodes = ours.nodes();
    theirNodes = theirs.nodes();
    for (String name : changed) {
      theirs
          .node(name)
          .or(() -> ours.node(name).filter(member -> !isRegistered(member)))
          .ifPresentOrElse(builder::putNode, () -> builder.removeNode(name));
    }
  }

  private boolean isRegistered(NodeEntry member) {
    NodeEntry inConsul = registered.get(member.name());
    return inConsul != null && MemberNode.isRegisteredAs(member, inConsul);
  }

  private void mergeService(
      String service, ServiceView ours, ServiceView theirs, MemberCopies copies, long nowNanos) {
    if (showsGossip && !theirs.isEmpty()) {
      nameList.add(service); // sooner than the next list
    }
    Freshness ofBoth = ours.freshness().and(theirs.freshness());
    Failover.Permission others = failover(service);
    if (shared.contains(service)) {
      List<ServiceEntry> both = new ArrayList<>(ours.entries());
      both.addAll(added(theirs, ours, copies));
      builder.replace(service, both);
      builder.freshness(service, ofBoth);
    } else if (others == Failover.Permission.DENIED) {
      ServiceView shown = corrected(service, theirs, copies, nowNanos);
      follow(service, shown);
      builder.freshness(service, shown.freshness());
    } else if (others == Failover.Permission.ALLOWED) {
      follow(service, ours);
      builder.freshness(service, ofBoth);
    } else {
      builder.freshness(service, OWNER_UNKNOWN);
    }
  }

  /**
   * Whether a service may have instances that Consul's ACLs have not admitted: those of gossip,
   * which include imports from multicast DNS, and those of other datacenters. From any thread.
   */
  @Override
  public Failover.Permission failover(String service) {
    if (shared.contains(service)) {
      return Failover.Permission.ALLOWED;
    }
    boolean complete = names.isComplete(); // first: the list may arrive between the two reads
    if (!showsGossip || names.contains(service)) {
      return Failover.Permission.DENIED;
    }
    return complete ? Failover.Permission.ALLOWED : Failover.Permission.UNKNOWN;
  }

  /** Applies what has changed in the only source of a service. */
  private void follow(String service, ServiceView source) {
    ServiceView before =
        source.isEmpty() ? unshared.remove(service) : unshared.put(service, source);
    for (Difference<ServiceEntry> change : Difference.ofService(before, source)) {
      ServiceEntry entry = change.latest();
      if (change.after() == null) {
        builder.remove(service, entry.node().name(), entry.instance().id());
      } else {
        builder.put(entry);
      }
    }
  }

  /** The instances of a shared service that only Consul has, except outdated copies. */
  private static List<ServiceEntry> added(
      ServiceView theirs, ServiceView ours, MemberCopies copies) {
    Predicate<ServiceEntry> outdated = copies.outdated(ours.service());
    Set<String> known = new HashSet<>();
    ours.entries().forEach(entry -> known.add(InstanceIdentity.ofGossip(entry).key()));
    List<ServiceEntry> added = new ArrayList<>();
    for (ServiceEntry entry : theirs.entries()) {
      if (!outdated.test(entry) && known.add(copies.identityOf(entry).key())) {
        added.add(entry);
      }
    }
    return added;
  }

  /** Stops merging; the last snapshot can still be read. */
  @Override
  public void close() {
    sources.forEach(Subscription::close);
    nameList.close();
    update.close();
    timer.cancel(false);
    merging.shutdown();
  }

  /** The merged services and nodes. What neither source has is as fresh as both are. */
  private record Snapshot(
      long version,
      CatalogSnapshot merged,
      CatalogSnapshot ours,
      CatalogSnapshot theirs,
      Freshness sourceFreshness,
      String self)
      implements CatalogSnapshot {
    @Override
    public Freshness freshness() {
      return ours.freshness().and(theirs.freshness());
    }

    /** Until Consul's list is loaded, another member may have taken the name of a node there. */
    @Override
    public Freshness nodeFreshness(String name) {
      if (theirs.node(name).isPresent()) {
        return theirs.nodeFreshness(name);
      }
      return Names.equal(name, self) && node(name).isPresent() ? Freshness.CURRENT : freshness();
    }

    @Override
    public ServiceView service(String name) {
      ServiceView view = merged.service(name);
      if (!view.isEmpty()) {
        return view;
      }
      ServiceView inGossip = ours.service(name);
      ServiceView inConsul = theirs.service(name);
      return inGossip.isEmpty() && inConsul.isEmpty()
          ? view.withFreshness(inGossip.freshness().and(inConsul.freshness()).and(view.freshness()))
          : view;
    }

    @Override
    public Collection<ServiceView> services() {
      return merged.services();
    }

    @Override
    public Collection<ServiceView> unknownServices() {
      Set<String> names = new TreeSet<>(Names.ORDER);
      for (CatalogSnapshot source : List.of(merged, ours, theirs)) {
        source.unknownServices().forEach(view -> names.add(view.service()));
      }
      return names.stream().map(this::service).filter(ServiceView::isUnknown).toList();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return theirs.node(name).or(() -> ours.node(name));
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return merged.nodes();
    }
  }
}
