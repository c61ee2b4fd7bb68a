package io.paceline.gossip.node;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.registry.local.LocalRegistry;
import io.paceline.catalog.registry.local.ManagedRegistry;
import io.paceline.catalog.registry.local.RegistryOwner;
import io.paceline.catalog.registry.local.StoredService;
import io.paceline.catalog.source.RemoteCatalogs;
import io.paceline.catalog.source.RoundTrips;
import io.paceline.gossip.engine.Command;
import io.paceline.gossip.engine.GossipEngine;
import io.paceline.gossip.storage.NodeStore;
import io.paceline.gossip.transport.NettyDriver;
import io.paceline.probes.NettyProber;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The catalog as one node shows it, and the registry of the services that this node owns. */
public final class NodeCatalog implements AutoCloseable {
  private final NettyDriver driver;
  private final CatalogFront front;
  private final NodeStore store;
  private final Consumer<ServiceInstance> validator;
  private final NettyProber prober;
  private final LocalRegistry registry;
  private final EstimatedRoundTrips roundTrips;

  /**
   * Creates the catalog. {@code checkTargets} decides which addresses health checks may connect to.
   */
  public NodeCatalog(
      String nodeName,
      NettyDriver driver,
      NodeEvents events,
      RemoteCatalogs remotes,
      NodeStore store,
      Predicate<? super InetAddress> checkTargets,
      Consumer<ServiceInstance> validator) {
    this.driver = driver;
    this.front =
        CatalogFront.open(new GossipSource(events.catalog(), driver), remotes, driver.heap());
    this.store = store;
    this.validator = validator;
    this.prober = new NettyProber(nodeName, checkTargets);
    this.registry = LocalRegistry.of(nodeName, new Owner(), prober);
    registry.addAcknowledger(events.trackAcks(driver)::await);
    this.roundTrips =
        new EstimatedRoundTrips(() -> driver.read(GossipEngine::coordinates), System::nanoTime);
    front.setCaller(nodeName, roundTrips.from(nodeName));
  }

  public CatalogFront front() {
    return front;
  }

  public RoundTrips roundTrips(String member) {
    return roundTrips.from(member);
  }

  public ManagedRegistry registry() {
    return registry;
  }

  /**
   * Returns how often a check could not watch its connection because the limit on watches was
   * reached.
   */
  long checkWatchesRefused() {
    return prober.watchesRefused();
  }

  /** Restores the stored services; readers see them when the future completes. */
  public CompletableFuture<Void> restore(Map<String, StoredService> kept) {
    return kept.isEmpty() ? CompletableFuture.completedFuture(null) : registry.restore(kept);
  }

  /**
   * Connects the registry to the engine, which publishes its services, and to the data directory,
   * which persists them.
   */
  private final class Owner implements RegistryOwner {
    @Override
    public CatalogFront catalog() {
      return front;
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
    public CompletableFuture<Void> store(Supplier<Map<String, StoredService>> services) {
      return store.keepRegistrations(() -> services.get().values());
    }

    @Override
    public CompletableFuture<Void> publishStored(List<ServiceInstance> services) {
      return driver.commands(services.stream().map(Command.Register::new).toList());
    }

    @Override
    public IllegalStateException closed() {
      return driver.stopped();
    }
  }

  /**
   * A reservation in the engine, which holds the encoded records until they are published or
   * released.
   */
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

  /** Closes the registry. Its threads have ended when this method returns. */
  @Override
  public void close() {
    registry.close();
    front.close();
  }
}
