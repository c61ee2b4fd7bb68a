package io.paceline.consul;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceCatalog.ServiceListener;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.watch.CatalogWatches;
import io.paceline.concurrent.CoalescedTask;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.config.SharedServices;
import io.paceline.consul.mirror.Origin;
import io.paceline.consul.mirror.Tasks;
import io.paceline.consul.status.ClusterMember.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A merged view of the gossip catalog and Consul's catalog. One of three rules applies to each
 * service:
 *
 * <ol>
 *   <li>A shared service ({@link SharedServices}) has the instances of both. For an instance in
 *       both, gossip wins. Consul's instances of dead or left members are hidden, because gossip
 *       detects failures sooner.
 *   <li>Any other service that Consul has had since the start comes from Consul only. Consul's ACLs
 *       protect it, and gossip has none. A {@link CatalogMirror} keeps the local member's instances
 *       current.
 *   <li>A service unknown to Consul comes from gossip.
 * </ol>
 *
 * <p>A node with an instance in Consul comes from Consul, even if a member has the same name.
 *
 * <p>While Consul is unreachable, its last known state is served, as in {@link ConsulCatalog}.
 * Thread-safe; no method blocks. A dedicated thread merges.
 */
public final class MergedCatalog implements ServiceCatalog, AutoCloseable {
  private final ServiceCatalog gossip;
  private final ConsulCatalog consul;
  private final SharedServices shared;
  private final String cluster;
  private final Predicate<String> gone;
  private final Predicate<String> inPool;

  private final CatalogWatches watches = new CatalogWatches();
  private final ExecutorService merging =
      Executors.newSingleThreadExecutor(new OwnedThreads("paceline-consul-merge"));
  private final List<Subscription> sources = new ArrayList<>();
  private final CoalescedTask update =
      new CoalescedTask("the merge with Consul", () -> this.update.call(this::merge), merging);

  // owned by the merging thread
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private long mergedVersions; // the sum of both catalogs' versions
  private Collection<NodeEntry> ourNodes = List.of();
  private Collection<NodeEntry> theirNodes = List.of();
  private final Map<String, ServiceView> unshared = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private MergedCatalog(
      Cluster peers, ConsulCatalog consul, SharedServices shared, String cluster) {
    this.gossip = peers.catalog();
    this.consul = consul;
    this.shared = shared;
    this.cluster = cluster;
    this.gone = name -> isGone(peers, name);
    this.inPool = name -> peers.member(name).map(Origin::isOfPool).orElse(false);
  }

  /**
   * Starts merging. The caller closes both catalogs, after this one.
   *
   * @param consul must follow all services, to know which names belong to Consul
   * @param shared the services that have instances in both
   * @param cluster as in {@link RegistrationConfig}; identifies this cluster's records in Consul
   * @throws IllegalArgumentException if the catalog does not follow all services
   */
  public static MergedCatalog start(
      Cluster peers, ConsulCatalog consul, SharedServices shared, String cluster) {
    if (!consul.followsAll()) {
      throw new IllegalArgumentException("merging needs a catalog that follows all services");
    }
    MergedCatalog merged = new MergedCatalog(peers, consul, shared, cluster);
    Runnable again = merged.update::wake;
    consul.names().listen(again);
    merged.sources.add(() -> consul.names().unlisten(again));
    merged.sources.add(peers.catalog().watchAll(snapshot -> merged.merge(), merged.merging));
    merged.sources.add(consul.watchAll(snapshot -> merged.merge(), merged.merging));
    return merged;
  }

  private static boolean isGone(Cluster peers, String name) {
    return peers
        .member(name)
        .map(member -> member.status() == Status.FAILED || member.status() == Status.LEFT)
        .orElse(false);
  }

  @Override
  public CatalogSnapshot snapshot() {
    return watches.snapshot();
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return consul
        .caughtUp()
        .thenCompose(
            overlaid -> {
              long wanted = gossip.snapshot().version() + consul.snapshot().version();
              return Tasks.runUnlessClosed(merging, () -> mergeUpTo(wanted));
            });
  }

  private void mergeUpTo(long versions) {
    if (mergedVersions < versions) {
      merge();
    }
  }

  /** The staleness of Consul's catalog. The gossip catalog has no remote source. */
  @Override
  public Duration staleness() {
    return consul.staleness();
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    return watches.watch(service, listener, executor);
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return watches.watchAll(listener, executor);
  }

  /**
   * Merges all services, because a failed member may affect any of them. An unchanged service keeps
   * its view. Changes during a merge trigger one more merge.
   */
  private void merge() {
    CatalogSnapshot ours = gossip.snapshot();
    CatalogSnapshot theirs = consul.snapshot();
    mergedVersions = ours.version() + theirs.version();
    for (String service : names(ours, theirs)) {
      mergeService(service, ours.service(service));
    }
    mergeNodes(ours, theirs);
    watches.publish(builder.snapshot());
  }

  private void mergeNodes(CatalogSnapshot ours, CatalogSnapshot theirs) {
    List<Difference<NodeEntry>> changes =
        new ArrayList<>(Difference.ofNodes(ourNodes, ours.nodes()));
    changes.addAll(Difference.ofNodes(theirNodes, theirs.nodes()));
    ourNodes = ours.nodes();
    theirNodes = theirs.nodes();
    for (Difference<NodeEntry> change : changes) {
      String name = change.latest().name();
      theirs
          .node(name)
          .or(() -> ours.node(name))
          .ifPresentOrElse(builder::putNode, () -> builder.removeNode(name));
    }
  }

  private void mergeService(String service, ServiceView ours) {
    // Asked before its view is read: a name becomes Consul's after its first view was published.
    boolean consuls = consul.names().owns(service);
    ServiceView theirs = consul.snapshot().service(service);
    if (shared.contains(service)) {
      List<ServiceEntry> both = new ArrayList<>(ours.entries());
      both.addAll(added(theirs, ours));
      builder.replace(service, both);
    } else {
      follow(service, consuls ? theirs : ours);
    }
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

  /** The instances of a shared service that only Consul has, except those of dead members. */
  private List<ServiceEntry> added(ServiceView theirs, ServiceView ours) {
    Set<String> known = new HashSet<>();
    ours.entries().forEach(entry -> known.add(Origin.ofGossip(entry).identity()));
    List<ServiceEntry> added = new ArrayList<>();
    for (ServiceEntry entry : theirs.entries()) {
      Origin origin = Origin.ofConsul(entry, cluster, inPool);
      if (!origin.member().map(gone::test).orElse(false) && known.add(origin.identity())) {
        added.add(entry);
      }
    }
    return added;
  }

  /** The current and the previous service names. */
  private Set<String> names(CatalogSnapshot ours, CatalogSnapshot theirs) {
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    ours.services().forEach(view -> names.add(view.service()));
    theirs.services().forEach(view -> names.add(view.service()));
    watches.snapshot().services().forEach(view -> names.add(view.service()));
    return names;
  }

  /** Stops merging; the last snapshot can still be read. */
  @Override
  public void close() {
    sources.forEach(Subscription::close);
    update.close();
    merging.shutdown();
    watches.close();
  }
}
