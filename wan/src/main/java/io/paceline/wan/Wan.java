package io.paceline.gossip.wan.node;

import static io.paceline.catalog.source.CatalogSource.ALL;
import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ListenException;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.RemoteCatalogs;
import io.paceline.catalog.source.SourceListener;
import io.paceline.common.concurrent.SharedThreads;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.engine.EngineEvent;
import io.paceline.gossip.node.NodeEvents;
import io.paceline.gossip.storage.NodeStore;
import io.paceline.gossip.transport.EngineOwner;
import io.paceline.gossip.transport.NettyDriver;
import io.paceline.gossip.transport.NodeState;
import io.paceline.gossip.wan.Wan;
import io.paceline.gossip.wan.WanConfig;
import io.paceline.gossip.wan.WanStatus;
import io.paceline.gossip.wan.engine.LanPool;
import io.paceline.gossip.wan.engine.WanEngine;
import io.paceline.gossip.wan.transport.WanDriver;
import io.paceline.gossip.wan.transport.WanTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a node's members, catalog and imports to its WAN engine, and publishes the results. The
 * engine starts when the pool has a candidate for gateway.
 */
@SuppressWarnings("ReferenceEquality") // engines return the same object if nothing changed
public final class NodeWan implements Wan, RemoteCatalogs, EngineOwner, AutoCloseable {
  private final WanConfig config;

  private final NettyDriver node;
  private final NodeEvents events;
  private final NodeStore store;
  private final List<String> stored;
  private final ImportedNames names;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicBoolean feedDue = new AtomicBoolean();

  private volatile @Nullable WanDriver driver;
  private volatile Optional<InetSocketAddress> address = Optional.empty();
  private volatile List<RemoteDatacenter> datacenters = List.of();
  private volatile Freshness freshness;
  private volatile @Nullable CatalogSource source;
  private volatile @Nullable Subscription sourceWatch;

  /**
   * Whether this member's pool was complete without a gateway. No datacenter was linked then, so
   * the member has none to wait for while the new gateway starts.
   */
  private volatile boolean wasUnlinked;

  private volatile boolean started;
  private volatile boolean ready;
  private volatile boolean closed;

  // What the engine was last given; written by its thread.
  private volatile @Nullable List<Member> members;
  private @Nullable CatalogSnapshot catalog;

  /** The last pool, cached so that a status reads only the members that have changed since. */
  private volatile @Nullable LanPool idlePool;

  /** Creates the component. {@code stored} is the store's {@link NodeStore#lastDatacenters}. */
  public NodeWan(
      WanConfig config, NettyDriver node, NodeEvents events, NodeStore store, List<String> stored) {
    this.config = config;

    this.node = node;
    this.events = events;
    this.store = store;
    this.stored = stored;
    this.freshness = config.isCandidate() ? WanEngine.PENDING : Freshness.CURRENT;
    this.names =
        new ImportedNames(this::hasInstances, this::isPending, System::nanoTime, this::feedSoon);
    for (String service : config.imports()) {
      names.retain(service);
    }
  }

  /** Binds the WAN port of a candidate. Call it before the gossip engine starts. */
  public void bind(String datacenter) throws IOException {
    events.feed(this);
    if (!config.isCandidate()) {
      return;
    }
    Optional<WanTls> tls = WanTls.read(config, datacenter);
    WanDriver created = new WanDriver(node, tls, this::publish);
    driver = created;
    InetAddress ip = node.address().getAddress();
    InetSocketAddress usual = new InetSocketAddress(ip, WanConfig.DEFAULT_PORT);
    try {
      address = Optional.of(created.bind(config.bind().orElse(usual)));
    } catch (ListenException e) {
      if (config.bind().isPresent() || !ip.isLoopbackAddress()) {
        throw e;
      }
      address = Optional.of(created.bind(new InetSocketAddress(ip, 0)));
    }
  }

  /** Moves the WAN port, if it is bound to the address that this host has lost. */
  public void onAddressReplaced(InetAddress lost, InetAddress next) throws IOException {
    if (address.filter(bound -> bound.getAddress().equals(lost)).isPresent()) {
      InetSocketAddress moved = new InetSocketAddress(next, port());
      requireNonNull(driver).rebind(moved);
      address = Optional.of(moved);
    }
  }

  /** Returns the bound port, or 0 if there is none. */
  public int port() {
    return address.isPresent() ? address.get().getPort() : 0;
  }

  public void start() {
    started = true;
    feedSoon();
  }

  @Override
  public void onEvent(EngineEvent event) {
    if (driver == null
        && event instanceof EngineEvent.Membership change
        && LanPool.isCandidate(change.event().member())) {
      wasUnlinked = started && isJoined();
      if (!wasUnlinked) {
        freshness = WanEngine.PENDING;
        listeners.forEach(Runnable::run);
      }
      driver = new WanDriver(node, Optional.empty(), this::publish);
      feedSoon();
    }
  }

  /** Passes the node's state to the engine. Only a candidate needs the catalog. */
  @Override
  public void onState(NodeState state) {
    if (config.isCandidate() || state.members() != members) {
      feedSoon();
    }
  }

  /** Schedules an update of the engine, because one of its inputs has changed. */
  private void feedSoon() {
    WanDriver running = driver;
    if (running != null && started && !feedDue.getAndSet(true)) {
      running.execute(() -> feed(running));
    }
  }

  private void feed(WanDriver running) {
    feedDue.set(false);
    NodeState state = events.state();
    if (members == null) {
      running.start(config, pool(state), stored, store::keepDatacenters);
    } else if (members != state.members()) {
      running.input((engine, now) -> engine.onMembers(now, state.localMember(), state.members()));
    }
    members = state.members();
    CatalogSnapshot exported = exported();
    if (exported != null && exported != catalog) {
      catalog = exported;
      running.input((engine, now) -> engine.onCatalog(now, exported));
    }
    Map<String, Boolean> imports = names.takeChanges();
    if (!imports.isEmpty()) {
      running.input((engine, now) -> engine.onImports(now, imports));
    }
  }

  private static LanPool pool(NodeState state) {
    return new LanPool(state.localMember(), state.members());
  }

  /** Returns the catalog to export, or null while this node could not serve as a gateway. */
  private @Nullable CatalogSnapshot exported() {
    if (!config.isCandidate() || (config.externalSource() && source == null)) {
      return null;
    }
    CatalogSnapshot local = local();
    boolean loaded = isJoined() && !local.freshness().isUnknown();
    return loaded || catalog != null ? local : null;
  }

  private boolean isJoined() {
    return !events.state().catalog().freshness().isUnknown();
  }

  private CatalogSnapshot local() {
    CatalogSource external = source;
    return external == null ? events.state().catalog() : external.snapshot();
  }

  private void publish(WanEngine engine) {
    Freshness latest = wasUnlinked ? Freshness.CURRENT : engine.freshness();
    if (engine.datacenters() != datacenters || latest != freshness) {
      datacenters = engine.datacenters();
      freshness = latest; // after the list: readers take them in the other order
      listeners.forEach(Runnable::run);
    }
    names.expire();
  }

  private boolean hasInstances(String service) {
    return datacenters.stream().anyMatch(each -> !each.catalog().service(service).isEmpty());
  }

  // The next two methods run in every lookup, and do not allocate.

  private boolean mayExist(String service) {
    boolean may = !freshness.isCurrent() || service.equals(ALL);
    List<RemoteDatacenter> all = datacenters;
    for (int i = 0; i < all.size() && !may; i++) {
      may = all.get(i).mayHave(service);
    }
    return may;
  }

  private boolean isPending(String service) {
    boolean pending = isLoading(freshness);
    List<RemoteDatacenter> all = datacenters;
    for (int i = 0; i < all.size() && !pending; i++) {
      RemoteDatacenter one = all.get(i);
      pending =
          service.equals(ALL)
              ? isLoading(one.catalog().freshness())
              : one.mayHave(service) && isLoading(one.catalog().service(service).freshness());
    }
    return pending;
  }

  private static boolean isLoading(Freshness freshness) {
    return Cause.LOADING.explains(freshness);
  }

  @Override
  public boolean isReady() {
    if (!ready && isJoined()) {
      ready = !isLoading(freshness) && config.imports().stream().noneMatch(this::isPending);
    }
    return ready || hasMissedItsCluster();
  }

  /**
   * Returns whether the member cannot find its cluster. It then hears of no linked datacenter, so
   * it has nothing to wait for.
   */
  private boolean hasMissedItsCluster() {
    Freshness pool = events.state().catalog().freshness();
    return pool.isUnknown() && !isLoading(pool);
  }

  @Override
  public Freshness freshness() {
    return freshness;
  }

  @Override
  public List<RemoteDatacenter> datacenters() {
    return datacenters;
  }

  @Override
  public boolean request(String service) {
    return mayExist(service) && names.request(service);
  }

  @Override
  public Subscription retain(String service) {
    return names.retain(service);
  }

  @Override
  public Subscription subscribe(Runnable onChange) {
    listeners.add(onChange);
    return () -> listeners.remove(onChange);
  }

  @Override
  public Optional<InetSocketAddress> address() {
    return address;
  }

  @Override
  public synchronized void exportFrom(ServiceCatalog external) {
    if (!config.externalSource() || source != null) {
      throw new IllegalStateException("exportFrom needs externalSource(true), and is called once");
    }
    CatalogSource local = CatalogFront.of(external).source();
    source = local;
    sourceWatch = local.subscribe(SourceListener.of(this::feedSoon)).and(local.retain(ALL));
    feedSoon();
  }

  @Override
  public CompletableFuture<WanStatus> status() {
    WanDriver running = driver;
    if (closed) {
      return CompletableFuture.failedFuture(node.stopped());
    }
    return running == null
        ? CompletableFuture.completedFuture(idleStatus())
        : running
            .status()
            .thenApplyAsync(status -> status.orElseGet(this::idleStatus), SharedThreads.EXECUTOR);
  }

  /** Returns the metrics that tell when the WAN certificates expire. */
  List<Metric> certificateMetrics() {
    WanDriver running = driver;
    return running == null ? List.of() : running.metrics();
  }

  private WanStatus idleStatus() {
    NodeState state = events.state();
    LanPool last = idlePool;
    LanPool pool = last == null ? pool(state) : last.next(state.localMember(), state.members());
    idlePool = pool;
    return pool.idleStatus();
  }

  @Override
  public void close() {
    closed = true;
    Optional.ofNullable(sourceWatch).ifPresent(Subscription::close);
    Optional.ofNullable(driver).ifPresent(WanDriver::close);
  }
}
