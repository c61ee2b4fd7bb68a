package io.paceline.consul;

import io.paceline.consul.Cluster.Status;
import io.paceline.service.CatalogSnapshot;
import io.paceline.service.CatalogWatches;
import io.paceline.service.NodeEntry;
import io.paceline.service.ServiceCatalog;
import io.paceline.service.ServiceCatalog.ServiceListener;
import io.paceline.service.ServiceCatalog.Subscription;
import io.paceline.service.ServiceEntry;
import io.paceline.service.ServiceView;
import io.paceline.service.SnapshotBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The gossip catalog and Consul's as one. Each service is shown by one of three rules:
 *
 * <ol>
 *   <li>One that they share ({@link SharedServices}): the instances of both. An instance that both
 *       show is shown once, as gossip says. What Consul still says of a member that gossip knows to
 *       be dead or gone is not shown: gossip detects a failure sooner.
 *   <li>Any other one that Consul has, or has had since the start: as Consul says, and nothing of
 *       gossip. Consul's ACLs protect it, and gossip has none.
 *   <li>One that Consul does not know: as gossip says.
 * </ol>
 *
 * <p>A node on which Consul has an instance is shown as Consul says, whatever member has taken its
 * name.
 *
 * <p>While Consul is out of reach, what it said last stays, as in {@link ConsulCatalog}. Safe for
 * use by many threads; no method blocks. One thread of its own merges.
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
      Executors.newSingleThreadExecutor(Threads.daemons("paceline-consul-merge"));
  private final List<Subscription> sources = new ArrayList<>();
  private final AtomicBoolean due = new AtomicBoolean();

  // of the merging thread
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private long mergedGossipVersion;
  private Set<String> nodes = Set.of();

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
   * Begins to merge. Both catalogs stay the caller's to close, after this.
   *
   * @param consul one that follows all services: another one does not know which names are Consul's
   * @param shared the services that have instances in both
   * @param cluster as in {@link RegistrationConfig}: whose records in Consul are this cluster's own
   * @throws IllegalArgumentException if the catalog does not follow all services
   */
  public static MergedCatalog start(
      Cluster peers, ConsulCatalog consul, SharedServices shared, String cluster) {
    if (!consul.followsAll()) {
      throw new IllegalArgumentException("merging needs a catalog that follows all services");
    }
    MergedCatalog merged = new MergedCatalog(peers, consul, shared, cluster);
    Runnable again = merged::mergeSoon;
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
    return watches.current();
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    long wanted = gossip.snapshot().version();
    try {
      return CompletableFuture.runAsync(() -> mergeUpTo(wanted), merging);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(null); // closed
    }
  }

  private void mergeUpTo(long gossipVersion) {
    if (mergedGossipVersion < gossipVersion) {
      merge();
    }
  }

  /** That of Consul's part; gossip is its own source. */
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

  /** Merges once for all names that become Consul's until then. */
  private void mergeSoon() {
    if (due.getAndSet(true)) {
      return;
    }
    try {
      merging.execute(
          () -> {
            due.set(false);
            merge();
          });
    } catch (RejectedExecutionException e) {
      // closed in the meantime
    }
  }

  /**
   * Looks at everything: a failed member may matter to any service. A service that comes out as it
   * was keeps its view, and changes that come while this runs are one more run.
   */
  private void merge() {
    CatalogSnapshot ours = gossip.snapshot();
    mergedGossipVersion = ours.version();
    CatalogSnapshot theirs = consul.snapshot();
    for (String service : names(ours, theirs)) {
      builder.replace(service, entries(service, ours.service(service)));
    }
    Map<String, NodeEntry> shown = new LinkedHashMap<>();
    ours.nodes().forEach(node -> shown.put(node.name(), node));
    theirs.nodes().forEach(node -> shown.put(node.name(), node));
    shown.values().forEach(builder::putNode);
    nodes.stream().filter(name -> !shown.containsKey(name)).forEach(builder::removeNode);
    nodes = shown.keySet();
    watches.publish(builder.snapshot());
  }

  private List<ServiceEntry> entries(String service, ServiceView ours) {
    // Asked before its view is read: a name becomes Consul's after its first view was published.
    boolean consuls = consul.names().owns(service);
    ServiceView theirs = consul.snapshot().service(service);
    if (!shared.contains(service)) {
      return consuls ? theirs.entries() : ours.entries();
    }
    List<ServiceEntry> both = new ArrayList<>(ours.entries());
    both.addAll(added(theirs, ours));
    return both;
  }

  /** What Consul has of a shared service and gossip has not, without the dead. */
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

  /** Those that are there, and those that were. */
  private Set<String> names(CatalogSnapshot ours, CatalogSnapshot theirs) {
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    ours.services().forEach(view -> names.add(view.service()));
    theirs.services().forEach(view -> names.add(view.service()));
    watches.current().services().forEach(view -> names.add(view.service()));
    return names;
  }

  /** Stops merging; the last snapshot can still be read. */
  @Override
  public void close() {
    sources.forEach(Subscription::close);
    merging.shutdown();
    watches.close();
  }
}
