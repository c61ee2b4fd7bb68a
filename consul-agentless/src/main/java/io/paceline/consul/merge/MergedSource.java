package io.paceline.consul.merge;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.ForwardedLookups;
import io.paceline.catalog.source.MemorySource;
import io.paceline.catalog.source.SourceListener;
import io.paceline.common.concurrent.CoalescedTask;
import io.paceline.common.concurrent.Futures;
import io.paceline.consul.client.ConsulDriver;
import io.paceline.consul.cluster.Cluster;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.read.ConsulFront;
import io.paceline.consul.read.ConsulNames;
import io.paceline.consul.read.ConsulSource;
import io.paceline.consul.read.ServiceNameStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Combines the gossip and Consul catalogs. This class is the thread-safe facade for {@link
 * MergeEngine}, which it runs on the driver thread whenever a source changes. No method blocks.
 */
public final class MergedSource implements CatalogSource {
  private final Cluster peers;
  private final CatalogSource memberServices;
  private final ConsulSource consul;
  private final String cluster;
  private final Ownership ownership;
  private final MemorySource published = new MemorySource();
  private final MergeEngine engine;
  private final CoalescedTask update;
  private final List<Subscription> sources = new ArrayList<>();

  private MergedSource(Cluster peers, ConsulFront consul, Ownership ownership, String cluster) {
    this.peers = peers;
    this.memberServices = peers.catalog().source();
    this.consul = consul.source();
    this.cluster = cluster;
    this.ownership = ownership;
    this.engine =
        new MergeEngine(peers, memberServices, this.consul, ownership, cluster, published);
    this.update = new CoalescedTask("the merge with Consul", engine::merge, driver());
  }

  /**
   * Starts merging. Close this source before the two catalogs.
   *
   * @param shared the services that have instances in both catalogs
   * @param cluster identifies this cluster's nodes in Consul
   * @param store persists Consul's service names, in case Consul is unreachable at startup
   */
  public static MergedSource start(
      Cluster peers,
      ConsulFront consul,
      SharedServices shared,
      String cluster,
      ServiceNameStore store) {
    Ownership ownership = new Ownership(true, shared, new ConsulNames(store));
    return new MergedSource(peers, consul, ownership, cluster).listen();
  }

  /** Starts a source with only Consul's services, corrected by gossip. See {@link #start}. */
  public static MergedSource startWithoutGossipServices(
      Cluster peers, ConsulFront consul, String cluster) {
    Ownership ownership =
        new Ownership(false, SharedServices.NONE, new ConsulNames(ServiceNameStore.NONE));
    return new MergedSource(peers, consul, ownership, cluster).listen();
  }

  private MergedSource listen() {
    consul.trust(this::isMaintained);
    sources.add(consul.onServiceChange(engine::onCopiesChanged));
    driver().execute(engine::start);
    sources.add(
        peers.listen(
            member -> {
              engine.onMemberChanged(member);
              update.wake();
            },
            driver()));
    sources.add(
        memberServices.subscribe(
            new SourceListener(
                update::wake, () -> update.flush().thenCompose(done -> published.delivered()))));
    sources.add(consul.subscribe(SourceListener.of(update::wake)));
    update.wake();
    return this;
  }

  private ConsulDriver driver() {
    return consul.servers().driver();
  }

  /** Returns whether a node in Consul belongs to a running member that still registers there. */
  private boolean isMaintained(NodeEntry node) {
    return InstanceIdentity.registrant(node, cluster)
        .flatMap(peers::member)
        .filter(member -> member.status() == ClusterMember.Status.ALIVE)
        .filter(MemberCopies::registers)
        .isPresent();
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
    return consul
        .caughtUp()
        .thenCompose(overlaid -> engine.isBehind() ? consul.run(engine::merge) : Futures.DONE);
  }

  /**
   * Requests a service and returns whether the answer is still pending. The checks follow the path
   * of a response (source, merge engine, published snapshot), so that a response arriving
   * concurrently is never missed.
   */
  @Override
  public boolean request(String service) {
    boolean pendingInConsul = consul.request(service);
    CatalogSnapshot shown = snapshot();
    return shown.service(service).freshness().isUnknown()
        && (pendingInConsul
            || (ownership.showsGossip() && memberServices.request(service))
            || engine.isAboutToKnow(service)
            || snapshot().version() != shown.version());
  }

  @Override
  public Subscription retain(String service) {
    return consul.retain(service);
  }

  @Override
  public boolean requestAll() {
    boolean pendingInConsul = consul.requestAll();
    CatalogSnapshot shown = snapshot();
    return shown.freshness().isUnknown()
        && (pendingInConsul
            || (ownership.showsGossip() && memberServices.requestAll())
            || engine.isAboutToChange()
            || snapshot().version() != shown.version());
  }

  @Override
  public Subscription retainAll() {
    return consul.retainAll();
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return consul.forwardedLookups().map(lookups -> new CorrectedLookups(lookups, engine::copies));
  }

  /**
   * Probes the member that owns the entry. The member name may differ from the entry's Consul node
   * name.
   */
  @Override
  public void requestProbe(ServiceEntry entry) {
    String member = engine.copies().identityOf(entry).member().orElse(entry.node().name());
    memberServices
        .snapshot()
        .node(member)
        .ifPresent(node -> memberServices.requestProbe(ServiceEntry.of(entry.instance(), node)));
  }

  /** Stops merging; the last snapshot can still be read. */
  @Override
  public void close() {
    sources.forEach(Subscription::close);
    update.close();
    driver().execute(engine::close);
  }
}
