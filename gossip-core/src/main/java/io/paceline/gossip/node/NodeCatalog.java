package io.paceline.gossip.node;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.RemoteCatalogs;
import io.paceline.catalog.RoundTrips;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.failover.LinkedCatalog;
import io.paceline.catalog.local.LocalRegistry;
import io.paceline.catalog.local.RegistryOwner;
import io.paceline.catalog.local.StoredService;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.RegisteredCheck;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.concurrent.Futures;
import io.paceline.gossip.cluster.GossipCatalog;
import io.paceline.gossip.engine.Command;
import io.paceline.gossip.engine.GossipEngine;
import io.paceline.gossip.storage.NodeStore;
import io.paceline.gossip.transport.NettyDriver;
import io.paceline.probes.NettyProber;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The catalog as one node shows it, and the registry of the services that this node owns. */
public final class NodeCatalog implements GossipCatalog, AutoCloseable {
  private final String nodeName;
  private final NettyDriver driver;
  private final NodeEvents events;
  private final LinkedCatalog linked;
  private final NodeStore store;
  private final Consumer<ServiceInstance> validator;
  private final AckTracker acks;
  private final NettyProber prober;
  private final LocalRegistry registry;
  private final EstimatedRoundTrips roundTrips;

  /** The members whose request waits for the engine's thread, so that its queue stays short. */
  private final Set<String> probesRequested = ConcurrentHashMap.newKeySet();

  /**
   * @param checkTargets which addresses health checks may connect to
   */
  public NodeCatalog(
      String nodeName,
      NettyDriver driver,
      NodeEvents events,
      RemoteCatalogs remotes,
      NodeStore store,
      Predicate<? super InetAddress> checkTargets,
      Consumer<ServiceInstance> validator) {
    this.nodeName = nodeName;
    this.driver = driver;
    this.events = events;
    this.linked = LinkedCatalog.of(events.watches(), remotes);
    this.store = store;
    this.validator = validator;
    this.acks = events.trackAcks(driver);
    this.prober = new NettyProber(nodeName, checkTargets);
    this.registry = LocalRegistry.of(nodeName, new Owner(), prober);
    this.roundTrips =
        new EstimatedRoundTrips(() -> driver.read(GossipEngine::coordinates), System::nanoTime);
  }

  /** The test kit reaches a node's sockets and threads here, which keeps them out of the API. */
  public NettyDriver driver() {
    return driver;
  }

  // Reading.

  @Override
  public CatalogSnapshot snapshot() {
    return linked.snapshot();
  }

  @Override
  public CompletableFuture<Void> ready() {
    return linked.ready();
  }

  @Override
  public CompletableFuture<Void> load(String service) {
    CompletableFuture<Void> remote = linked.load(service);
    CompletableFuture<Void> here = loadLocal(service);
    return here.isDone() ? remote : CompletableFuture.allOf(remote, here);
  }

  @Override
  public CompletableFuture<Void> loadLocal(String service) {
    CatalogSnapshot local = events.watches().snapshot();
    return local.freshness().isCurrent() || !local.service(service).isEmpty()
        ? Futures.DONE
        : events.arrival().await();
  }

  @Override
  public void requestProbe(ServiceEntry entry) {
    String member = entry.node().name();
    boolean isHere =
        events
            .watches()
            .snapshot()
            .node(member)
            .filter(node -> node.datacenter().equals(entry.node().datacenter()))
            .isPresent();
    if (isHere && probesRequested.add(member)) {
      driver
          .commands(List.of(new Command.Probe(member)))
          .whenComplete((done, closed) -> probesRequested.remove(member));
    }
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    return linked.watch(service, listener, new OffLoopExecutor(driver, executor));
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return linked.watchAll(listener, new OffLoopExecutor(driver, executor));
  }

  @Override
  public ServiceChooser.Builder chooser(String service) {
    return ServiceChooser.builder(this, service).caller(nodeName).roundTrips(roundTrips());
  }

  @Override
  public RoundTrips roundTrips() {
    return roundTrips(nodeName);
  }

  @Override
  public RoundTrips roundTrips(String member) {
    return roundTrips.from(member);
  }

  // Registering.

  @Override
  public List<ServiceInstance> registrations() {
    return registry.registrations();
  }

  @Override
  public Optional<RegisteredService> service(String id) {
    return registry.service(id);
  }

  @Override
  public Map<String, RegisteredCheck> checks() {
    return registry.checks();
  }

  @Override
  public List<CheckReport> nodeChecks() {
    return registry.nodeChecks();
  }

  @Override
  public Subscription watchNodeChecks(Runnable listener, Executor executor) {
    return registry.watchNodeChecks(listener, executor);
  }

  @Override
  public CompletableFuture<Void> register(ServiceInstance instance, List<HealthCheck> checks) {
    return registry.register(instance, checks);
  }

  @Override
  public <T> CompletableFuture<T> change(Function<? super RegistryDraft, T> change) {
    return registry.change(change);
  }

  @Override
  public CompletableFuture<Void> report(
      String id,
      String checkId,
      CheckResult result,
      Consumer<? super RegisteredService> precondition) {
    return registry.report(id, checkId, result, precondition);
  }

  @Override
  public CompletableFuture<Acknowledgements> drainAll() {
    return registry.drainAll();
  }

  @Override
  public CompletableFuture<Acknowledgements> acknowledged() {
    return registry.acknowledged();
  }

  /** How often a check could not watch its connection because too many do. */
  long checkWatchesRefused() {
    return prober.watchesRefused();
  }

  /** Restores the stored services; readers see them when the future completes. */
  public CompletableFuture<Void> restore(Map<String, StoredService> kept) {
    return kept.isEmpty() ? CompletableFuture.completedFuture(null) : registry.restore(kept);
  }

  /** The engine publishes the registry's services, the data directory keeps them. */
  private final class Owner implements RegistryOwner {
    @Override
    public ServiceCatalog catalog() {
      return NodeCatalog.this;
    }

    @Override
    public void validate(ServiceInstance instance) {
      validator.accept(instance);
    }

    @Override
    public CompletableFuture<Reservation> reserve(
        List<ServiceInstance> registered, List<String> deregistered) {
      return driver
          .commands(List.of(new Command.Reserve(registered, deregistered)))
          .thenApply(ok -> new EngineReservation());
    }

    @Override
    public CompletableFuture<Void> store(Map<String, StoredService> services) {
      return store.keepRegistrations(services.values());
    }

    @Override
    public CompletableFuture<Void> publishStored(List<ServiceInstance> services) {
      return driver.commands(services.stream().map(Command.Register::new).toList());
    }

    @Override
    public CompletableFuture<Acknowledgements> acknowledged() {
      return acks.await();
    }

    @Override
    public IllegalStateException closed() {
      return driver.stopped();
    }
  }

  /** The engine holds the encoded records until they are published or released. */
  private final class EngineReservation implements RegistryOwner.Reservation {
    @Override
    public CompletableFuture<Void> publish(List<ServiceInstance> latest) {
      return driver.commands(List.of(new Command.PublishReserved(latest)));
    }

    @Override
    public void release() {
      driver.commands(List.of(new Command.Release()));
    }
  }

  /** The registry's threads have ended when it returns. */
  @Override
  public void close() {
    registry.close();
    linked.close();
  }
}
