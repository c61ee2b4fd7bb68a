package io.paceline.wan;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.server.ListenException;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.RemoteCatalogs;
import io.paceline.catalog.source.SourceListener;
import io.paceline.common.concurrent.SharedThreads;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.engine.EngineEvent;
import io.paceline.gossip.node.DatacenterLinks;
import io.paceline.gossip.transport.EngineOwner;
import io.paceline.gossip.transport.NodeState;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.LanPool;
import io.paceline.wan.engine.WanEngine;
import io.paceline.wan.engine.WanStatus;
import io.paceline.wan.transport.WanDriver;
import io.paceline.wan.transport.WanTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's links to other datacenters; see {@code docs/reference/datacenters.md}. This class feeds
 * the node's members, catalog and imports to a {@link WanEngine}, and publishes the results. It is
 * idle until the node's datacenter has a gateway candidate.
 *
 * <p>Pass an instance to one gossip node, which binds, starts and closes it. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // engines return the same object if nothing changed
public final class Wan implements DatacenterLinks, RemoteCatalogs, EngineOwner {
  private final WanConfig config;
  private final ImportedNames names;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicBoolean feedDue = new AtomicBoolean();

  private volatile @Nullable NodeParts node;
  private volatile List<String> stored = List.of();
  private volatile @Nullable WanDriver driver;
  private volatile Optional<InetSocketAddress> address = Optional.empty();
  private volatile List<RemoteDatacenter> datacenters = List.of();
  private volatile Freshness freshness;
  private volatile @Nullable CatalogSource source;
  private volatile @Nullable Subscription sourceWatch;

  /**
   * Whether the pool had no gateway when this member joined. If so, no datacenters were linked at
   * the time, and the member need not wait for any when a gateway starts later.
   */
  private volatile boolean wasUnlinked;

  private volatile boolean started;
  private volatile boolean ready;
  private volatile boolean closed;

  // The inputs last passed to the engine. Written on the engine's thread.
  private volatile @Nullable List<Member> members;
  private @Nullable CatalogSnapshot catalog;
  private volatile boolean joined;
  private boolean scanning;

  public Wan(WanConfig config) {
    this.config = config;
    this.freshness = config.isCandidate() ? WanEngine.PENDING : Freshness.CURRENT;
    this.names = new ImportedNames(this::isListed, System::nanoTime, this::feedSoon);
    for (String service : config.imports()) {
      names.retain(service);
    }
  }

  @Override
  public RemoteCatalogs catalogs() {
    return this;
  }

  @Override
  public void bind(String datacenter, NodeParts parts) throws IOException {
    node = parts;
    stored = parts.store().lastDatacenters();
    parts.events().feed(this);
    if (!config.isCandidate()) {
      return;
    }
    Optional<WanTls> tls = WanTls.read(config, datacenter);
    WanDriver created = new WanDriver(parts.driver(), tls, this::publish);
    driver = created;
    InetAddress ip = parts.driver().address().getAddress();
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

  private NodeParts node() {
    return requireNonNull(node, "the links are not bound");
  }

  @Override
  public void onAddressReplaced(InetAddress lost, InetAddress next) throws IOException {
    if (address.filter(bound -> bound.getAddress().equals(lost)).isPresent()) {
      InetSocketAddress moved = new InetSocketAddress(next, port());
      requireNonNull(driver).rebind(moved);
      address = Optional.of(moved);
    }
  }

  /** Returns the bound port, or 0 if there is none. */
  private int port() {
    return address.isPresent() ? address.get().getPort() : 0;
  }

  @Override
  public Map<String, String> tags() {
    return LanPool.tags(config, port());
  }

  @Override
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
      driver = new WanDriver(node().driver(), Optional.empty(), this::publish);
      feedSoon();
    }
  }

  /** Passes the node's state to the engine. Only a candidate needs the catalog. */
  @Override
  public void onState(NodeState state) {
    if (config.isCandidate() || !joined || state.members() != members) {
      feedSoon();
    }
  }

  /** Schedules an engine update. Called when one of the engine's inputs changes. */
  private void feedSoon() {
    WanDriver running = driver;
    if (running != null && started && !feedDue.getAndSet(true)) {
      running.execute(() -> feed(running));
    }
  }

  private void feed(WanDriver running) {
    feedDue.set(false);
    NodeState state = node().events().state();
    if (members == null) {
      running.start(config, pool(state), stored, node().store());
    } else if (members != state.members()) {
      running.input((engine, now) -> engine.onMembers(now, state.localMember(), state.members()));
    }
    members = state.members();
    if (!joined && isJoined()) {
      joined = true;
      running.input((engine, now) -> engine.onJoined(now, !wasUnlinked));
    }
    // The catalog must be from the same state as the members. If the engine saw the stale catalog
    // of a leave before the leave itself, it would keep exporting the last instances.
    CatalogSnapshot exported = exported(state);
    if (exported != null && exported != catalog) {
      catalog = exported;
      running.input((engine, now) -> engine.onCatalog(now, exported));
    }
    if (scanning != names.wantsScan()) {
      scanning = !scanning;
      running.input((engine, now) -> engine.onScan(now, scanning));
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
  private @Nullable CatalogSnapshot exported(NodeState state) {
    if (!config.isCandidate() || (config.externalSource() && source == null)) {
      return null;
    }
    CatalogSnapshot local = local(state);
    boolean loaded = isJoined() && !local.freshness().isUnknown();
    return loaded || catalog != null ? local : null;
  }

  private boolean isJoined() {
    return !node().events().state().catalog().freshness().isUnknown();
  }

  private CatalogSnapshot local(NodeState state) {
    CatalogSource external = source;
    return external == null ? state.catalog() : external.snapshot();
  }

  private void publish(WanEngine engine) {
    if (engine.datacenters() != datacenters || !freshness.isCurrent()) {
      datacenters = engine.datacenters();
      // Write freshness after the datacenter list, because readers check freshness first.
      freshness = Freshness.CURRENT;
      listeners.forEach(Runnable::run);
    }
    names.expire();
  }

  private boolean isListed(String service) {
    return datacenters.stream()
        .anyMatch(each -> !each.freshness().isUnknown() && each.mayHave(service));
  }

  // The next two methods are called on every lookup, so they avoid allocating.

  private boolean mayExist(String service) {
    boolean may = !freshness.isCurrent();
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
      pending = one.mayHave(service) && isLoading(one.catalog().service(service).freshness());
    }
    return pending;
  }

  private boolean areListsPending() {
    return isLoading(freshness)
        || datacenters.stream().anyMatch(each -> isLoading(each.catalog().freshness()));
  }

  private static boolean isLoading(Freshness freshness) {
    return Cause.LOADING.explains(freshness);
  }

  /**
   * Returns whether the node has finished starting, meaning that it has joined its cluster, learned
   * what the linked datacenters export, and loaded the services in {@link WanConfig#imports}.
   * Unresponsive datacenters delay startup by at most 20 seconds. Once startup is complete, this
   * method always returns true. It also returns true while the node cannot find its cluster, since
   * there is nothing to wait for in that case.
   */
  public boolean isReady() {
    if (!ready && isJoined()) {
      ready =
          !isLoading(freshness)
              && datacenters.stream().noneMatch(each -> isLoading(each.freshness()))
              && !(config.importsAll() && areListsPending())
              && config.imports().stream().noneMatch(this::isPending);
    }
    return ready || cannotFindCluster();
  }

  /**
   * Returns true if the member cannot find its cluster. Such a member cannot discover linked
   * datacenters either, so it has nothing to wait for.
   */
  private boolean cannotFindCluster() {
    Freshness pool = node().events().state().catalog().freshness();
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
    return mayExist(service) && names.request(service) && isPending(service);
  }

  @Override
  public Subscription retain(String service) {
    return names.retain(service);
  }

  @Override
  public boolean requestAll() {
    names.requestAll();
    return areListsPending();
  }

  @Override
  public Subscription retainAll() {
    return names.retainAll();
  }

  @Override
  public Subscription subscribe(Runnable onChange) {
    listeners.add(onChange);
    return () -> listeners.remove(onChange);
  }

  /**
   * Returns the address of the bound WAN port, or empty if this node is not a gateway candidate.
   */
  public Optional<InetSocketAddress> address() {
    return address;
  }

  /**
   * Exports services from the given catalog instead of the gossip catalog. Call this method once,
   * after the catalog has loaded; until then, the node does not serve as a gateway. Whenever the
   * catalog is not current, other datacenters switch to the second gateway or, failing that, mark
   * this datacenter stale.
   *
   * @throws IllegalStateException if {@link WanConfig.Builder#externalSource} is not set, or if
   *     this method has already been called
   */
  public synchronized void exportFrom(CatalogFront external) {
    if (!config.externalSource() || source != null) {
      throw new IllegalStateException("exportFrom needs externalSource(true), and is called once");
    }
    CatalogSource local = external.source();
    source = local;
    sourceWatch = local.subscribe(SourceListener.of(this::feedSoon)).and(local.retainAll());
    feedSoon();
  }

  /**
   * Returns the gateways, links and problems. The future fails with {@link IllegalStateException}
   * if the node is closed.
   */
  public CompletableFuture<WanStatus> status() {
    WanDriver running = driver;
    if (closed) {
      return CompletableFuture.failedFuture(node().driver().stopped());
    }
    return running == null
        ? CompletableFuture.completedFuture(idleStatus())
        : running
            .status()
            .thenApplyAsync(status -> status.orElseGet(this::idleStatus), SharedThreads.EXECUTOR);
  }

  @Override
  public CompletableFuture<List<Metric>> metrics() {
    WanDriver running = driver;
    if (running == null) {
      return CompletableFuture.completedFuture(List.of());
    }
    return status()
        .thenApply(
            status ->
                Stream.concat(WanMetrics.of(status, this).stream(), running.metrics().stream())
                    .toList());
  }

  private WanStatus idleStatus() {
    return pool(node().events().state()).idleStatus();
  }

  @Override
  public void close() {
    closed = true;
    Optional.ofNullable(sourceWatch).ifPresent(Subscription::close);
    Optional.ofNullable(driver).ifPresent(WanDriver::close);
  }
}
