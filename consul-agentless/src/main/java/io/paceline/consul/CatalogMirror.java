package io.paceline.consul;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.snapshot.MirroredInstances;
import io.paceline.concurrent.CoalescedTask;
import io.paceline.concurrent.Futures;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.concurrent.SharedThreads;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.config.MirrorConfig;
import io.paceline.consul.mirror.MirrorPlan;
import io.paceline.consul.mirror.Origin;
import io.paceline.consul.mirror.Tasks;
import io.paceline.consul.read.OwnInstances;
import io.paceline.consul.register.OwnNode;
import io.paceline.consul.status.ConsulException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the local member's gossip services in Consul. Optionally it also syncs shared services
 * both ways (see {@link MirrorConfig}), which allows a gradual migration.
 *
 * <p>A mirrored instance is marked with its origin and is never mirrored back. Thread-safe; a
 * dedicated thread does the work.
 */
public final class CatalogMirror implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CatalogMirror.class);

  private final Cluster cluster;
  private final AgentlessRegistration registration;
  private final @Nullable ConsulCatalog source;
  private final MirrorConfig config;
  private final OwnNode node;
  private final ExecutorService loop =
      Executors.newSingleThreadExecutor(new OwnedThreads("paceline-consul-mirror"));
  private final CoalescedTask update =
      new CoalescedTask("the mirror to Consul", () -> this.update.call(this::reconcile), loop);
  private final List<Subscription> watches = new ArrayList<>();

  // owned by the loop
  private long reconciledVersion; // of the gossip catalog
  private final Map<String, ServiceInstance> exported = new LinkedHashMap<>();
  private final Map<String, ServiceInstance> imported = new LinkedHashMap<>();

  private CatalogMirror(
      Cluster cluster,
      AgentlessRegistration registration,
      @Nullable ConsulCatalog source,
      MirrorConfig config) {
    this.cluster = cluster;
    this.registration = registration;
    this.source = source;
    this.config = config;
    this.node = new OwnNode(registration.config(), field -> true);
  }

  /**
   * Starts mirroring. The caller closes the registration and the catalog, after the mirror.
   *
   * @param source where imports come from: everything is followed if services are shared. It shows
   *     changes to the mirrored instances without waiting for Consul; a new instance appears when
   *     Consul has accepted it
   */
  public static CatalogMirror start(
      Cluster cluster,
      AgentlessRegistration registration,
      ConsulCatalog source,
      MirrorConfig config) {
    return start(new CatalogMirror(cluster, registration, source, config));
  }

  /** Starts mirroring the local member's own services. */
  public static CatalogMirror start(
      Cluster cluster, AgentlessRegistration registration, MirrorConfig config) {
    if (!config.shared().isEmpty()) {
      throw new IllegalArgumentException("importing services requires a source catalog");
    }
    return start(new CatalogMirror(cluster, registration, null, config));
  }

  private static CatalogMirror start(CatalogMirror mirror) {
    mirror.recover();
    mirror.watches.add(mirror.cluster.listen(member -> mirror.update.wake(), mirror.loop));
    mirror.watches.add(
        mirror.cluster.catalog().watchAll(snapshot -> mirror.update.wake(), mirror.loop));
    if (mirror.source != null) {
      mirror.source.attach(mirror);
    }
    if (mirror.source != null && !mirror.config.shared().isEmpty()) {
      mirror.watches.add(mirror.source.watchAll(snapshot -> mirror.update.wake(), mirror.loop));
    }
    return mirror;
  }

  /**
   * Checks a local instance before it enters gossip, so that its owner learns what Consul would
   * reject. Copies from other catalogs and the services of external nodes are not checked.
   *
   * @throws IllegalArgumentException naming Consul's rule
   */
  public static void requireValid(ServiceInstance instance) {
    if (!MirroredInstances.isMirrored(instance) && instance.externalNode().isEmpty()) {
      AgentlessRegistration.requireValid(instance);
    }
  }

  /** Recovers the imports of an earlier run that were restored from the data directory. */
  private void recover() {
    for (ServiceInstance instance : cluster.registry().registrations()) {
      if (Origin.isFromConsul(instance)) {
        imported.put(instance.id(), instance.toBuilder().node("").build());
      }
    }
  }

  /** Completes when the source shows what the local registry had published before the call. */
  CompletableFuture<Void> caughtUp() {
    long wanted = cluster.catalog().snapshot().version();
    return Tasks.runUnlessClosed(
        loop,
        () -> {
          if (reconciledVersion < wanted) {
            update.call(this::reconcile);
          }
        });
  }

  /**
   * Waits until Consul's servers have what the local registry had published before the call, for
   * {@link Acknowledgements#TIME_LIMIT} at most. Never fails.
   */
  public CompletableFuture<Acknowledgements> acknowledged() {
    Acknowledgements missing = Acknowledgements.of(0, List.of("Consul's servers"));
    CompletableFuture<Acknowledgements> written =
        caughtUp()
            .thenCompose(carried -> registration.written())
            .handleAsync(
                (ok, failure) -> failure == null ? Acknowledgements.of(1, List.of()) : missing,
                SharedThreads.EXECUTOR);
    return SharedThreads.completeAfter(Acknowledgements.TIME_LIMIT, written, missing);
  }

  private void reconcile() {
    CatalogSnapshot snapshot = cluster.catalog().snapshot(); // never ahead of the registry
    reconciledVersion = snapshot.version();
    ServiceRegistry gossip = cluster.registry();
    MirrorPlan plan = new MirrorPlan(config, cluster.localName(), cluster.members());
    Map<String, ServiceInstance> wanted = plan.toConsul(gossip.registrations(), snapshot);
    if (!snapshot.freshness().isCurrent()) {
      keepCarried(wanted);
    }
    if (source != null) {
      String address =
          snapshot
              .node(cluster.localName())
              .map(NodeEntry::address)
              .orElse(registration.config().address());
      source.overlay(new OwnInstances(node, address, node.entries(wanted.values())));
    }
    become(
        exported,
        wanted,
        instance -> registration.register(instance, ConsulToken.ofService(gossip, instance.id())),
        registration::deregister);
    if (source == null || config.shared().isEmpty()) {
      become(imported, Map.of(), gossip::register, gossip::deregister);
      return;
    }
    CatalogSnapshot known = source.snapshot();
    // What a catalog that is not current lacks may still exist. That includes other carriers.
    if (known.freshness().and(snapshot.freshness()).isCurrent()) {
      become(imported, plan.toGossip(known), gossip::register, gossip::deregister);
    }
  }

  /**
   * Members that seem dead or missing may only be out of reach. Their instances stay as they are.
   */
  private void keepCarried(Map<String, ServiceInstance> wanted) {
    wanted.values().removeIf(Origin::isCarried);
    exported.values().stream().filter(Origin::isCarried).forEach(one -> wanted.put(one.id(), one));
  }

  private void become(
      Map<String, ServiceInstance> registered,
      Map<String, ServiceInstance> wanted,
      Function<ServiceInstance, CompletableFuture<Void>> register,
      Function<String, CompletableFuture<Boolean>> deregister) {
    for (String id : List.copyOf(registered.keySet())) {
      if (!wanted.containsKey(id)) {
        registered.remove(id);
        CompletableFuture<Boolean> unused = deregister.apply(id);
      }
    }
    for (ServiceInstance instance : wanted.values()) {
      if (!instance.equals(registered.put(instance.id(), instance))) {
        carry(instance, register);
      }
    }
  }

  /** A rejected instance is logged once, and again after it changes. */
  private void carry(
      ServiceInstance instance, Function<ServiceInstance, CompletableFuture<Void>> register) {
    try {
      CompletableFuture<Void> unused =
          register.apply(instance).whenComplete((done, failure) -> complain(instance, failure));
    } catch (IllegalArgumentException e) {
      complain(instance, e);
    }
  }

  private void complain(ServiceInstance instance, @Nullable Throwable failure) {
    // The registration logs what the servers refuse.
    if (failure != null
        && !(Futures.unwrap(failure) instanceof ConsulException)
        && !loop.isShutdown()) {
      log.warn("could not mirror service {}: {}", instance.id(), failure.toString());
    }
  }

  /** Stops mirroring. Existing registrations are kept. */
  @Override
  public void close() {
    watches.forEach(Subscription::close);
    update.close();
    if (source != null) {
      CompletableFuture<Void> unused = Tasks.runUnlessClosed(loop, () -> source.overlay(null));
    }
    loop.shutdown();
  }
}
