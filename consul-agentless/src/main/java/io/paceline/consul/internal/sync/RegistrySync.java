package io.paceline.consul.internal.sync;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.NodeRecord;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.common.internal.concurrent.CoalescedTask;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.Pending;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.cluster.Cluster;
import io.paceline.consul.internal.json.CheckJson;
import io.paceline.consul.internal.read.ConsulFront;
import io.paceline.consul.internal.read.ConsulSource;
import io.paceline.consul.internal.read.OwnInstances;
import io.paceline.consul.internal.register.NodeRegistration;
import io.paceline.consul.internal.register.OwnNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs the local registry's services to Consul, like a Consul agent's anti-entropy.
 *
 * <p>Thread-safe; all work runs on the driver thread.
 */
public final class RegistrySync implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RegistrySync.class);

  private final ServerGroup servers;
  private final Cluster cluster;
  private final NodeRegistration registration;
  private final Optional<ConsulSource> catalog;
  private final OwnNode node;
  private final CoalescedTask update;
  private final Subscription watch;

  private volatile boolean closed;

  // Confined to the driver thread.
  private long reconciledVersion; // the gossip catalog version last synced
  private Map<String, ServiceInstance> registered = Map.of();
  // IDs that were skipped because they differ from another ID only in case.
  private Set<String> omitted = Set.of();

  private RegistrySync(
      ServerGroup servers,
      Cluster cluster,
      NodeRegistration registration,
      Optional<ConsulFront> catalog) {
    this.servers = servers;
    this.cluster = cluster;
    this.registration = registration;
    this.catalog = catalog.map(ConsulFront::source);
    this.node = new OwnNode(registration.config());
    this.update = new CoalescedTask("the sync with Consul", this::update, servers.driver());
    this.watch = cluster.catalog().watchAll(snapshot -> update.wake(), servers.driver());
    registration.onConflictChange(update::wake);
  }

  private void update() {
    update.call(this::reconcile);
  }

  /**
   * Starts syncing. Close the sync before closing the registration and the catalog.
   *
   * @param catalog the catalog in which changes to local instances should appear immediately,
   *     without waiting for Consul. New instances appear only after Consul accepts them
   */
  public static RegistrySync start(
      ServerGroup servers,
      Cluster cluster,
      NodeRegistration registration,
      Optional<ConsulFront> catalog) {
    RegistrySync sync = new RegistrySync(servers, cluster, registration, catalog);
    sync.catalog.ifPresent(shown -> shown.awaitOverlay(sync::caughtUp));
    return sync;
  }

  /**
   * Validates a local instance before it is gossiped, so that the caller finds out if Consul would
   * reject it. Skips instances that are not written to Consul.
   *
   * @throws IllegalArgumentException if the instance violates Consul's rules
   */
  public static void requireValid(ServiceInstance instance) {
    if (belongsInConsul(instance)) {
      NodeRegistration.requireValid(instance);
    }
  }

  /**
   * Returns whether an instance should be synced to Consul. Multicast DNS imports are excluded,
   * because any device on the link could otherwise bypass Consul's ACLs by announcing a service.
   * External nodes are excluded because they are registered in Consul directly.
   */
  private static boolean belongsInConsul(ServiceInstance instance) {
    return !Origin.Kind.MDNS.marks(instance) && instance.externalNode().isEmpty();
  }

  /** Changes the node's address, and returns whether it differs from the previous one. */
  boolean moveTo(String address) {
    boolean isNew = !address.equals(registration.address());
    if (isNew) {
      registration.moveTo(address);
      update.wake();
    }
    return isNew;
  }

  /** Completes when the catalog reflects all local changes published before this call. */
  CompletableFuture<Void> caughtUp() {
    long wanted = cluster.catalog().snapshot().version();
    return servers
        .submit(
            () -> {
              if (reconciledVersion < wanted) {
                update();
              }
              return Pending.done();
            })
        .handle((done, stopped) -> null);
  }

  /**
   * Waits for Consul to accept or reject a local instance, including all changes published before
   * this call.
   *
   * @return a future that fails with {@link ConsulException} if the servers reject the instance, or
   *     with {@link IllegalStateException} if the instance is not synced to Consul
   */
  public CompletableFuture<Void> accepted(String id) {
    return caughtUp()
        .thenCompose(reconciled -> servers.submit(() -> Pending.of(verdictOn(id))))
        .thenCompose(verdict -> verdict);
  }

  private CompletableFuture<Void> verdictOn(String id) {
    ServiceInstance instance = registered.get(id);
    if (instance == null) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("instance " + id + " is not registered for Consul"));
    }
    // The future also completes if a newer version of the instance supersedes this one. In that
    // case, wait again.
    return registration
        .register(instance, ConsulToken.ofService(cluster.registry(), id))
        .thenCompose(
            done ->
                registration
                        .registrations()
                        .contains(InstanceBuilder.from(instance).node(registration.node()).build())
                    ? Futures.DONE
                    : accepted(id));
  }

  /**
   * Waits up to {@link Acknowledgements#TIME_LIMIT} for the Consul servers to store all local
   * changes published before this call. Never fails.
   */
  public CompletableFuture<Acknowledgements> acknowledged() {
    Acknowledgements missing = Acknowledgements.of(0, List.of("Consul's servers"));
    CompletableFuture<Acknowledgements> written =
        written()
            .handleAsync(
                (ok, failure) -> failure == null ? Acknowledgements.of(1, List.of()) : missing,
                SharedThreads.EXECUTOR);
    return SharedThreads.completeAfter(Acknowledgements.TIME_LIMIT, written, missing);
  }

  CompletableFuture<Void> written() {
    return caughtUp().thenCompose(reconciled -> registration.written());
  }

  private void reconcile() {
    // Take the snapshot before reading the registry, so that the snapshot is never the newer of the
    // two.
    CatalogSnapshot snapshot = cluster.catalog().snapshot();
    reconciledVersion = snapshot.version();
    List<ServiceInstance> registrations = cluster.registry().registrations();
    Map<String, ServiceInstance> wanted = wanted(registrations, snapshot, cluster.localName());
    warnOfOmitted(registrations, wanted.keySet());
    snapshot
        .node(cluster.localName())
        .flatMap(self -> NodeRecord.ofMember(self.checks()))
        .ifPresent(record -> wanted.put(record.id(), record));
    wanted.replaceAll((id, instance) -> withCheckTimes(instance));
    String address = registration.address();
    String dc = snapshot.node(cluster.localName()).map(NodeEntry::dc).orElse("");
    boolean conflict = registration.state().conflict();
    catalog.ifPresent(
        shown ->
            shown.overlay(
                new OwnInstances(node, address, dc, node.entries(wanted.values()), conflict)));
    for (String id : registered.keySet()) {
      if (!wanted.containsKey(id)) {
        CompletableFuture<Boolean> unused = registration.deregister(id);
      }
    }
    for (ServiceInstance instance : wanted.values()) {
      if (!instance.equals(registered.get(instance.id()))) {
        register(instance);
      }
    }
    registered = wanted;
  }

  /** Adds check intervals and timeouts, which Consul stores but gossip does not carry. */
  private ServiceInstance withCheckTimes(ServiceInstance instance) {
    List<CheckReport> checks = new ArrayList<>();
    for (CheckReport report : instance.checks()) {
      String owner = report.isNodeCheck() ? RegisteredService.NODE : instance.id();
      checks.add(
          cluster.registry().service(owner).stream()
              .flatMap(service -> service.checks().stream())
              .filter(check -> check.id().equals(report.id()))
              .findFirst()
              .map(
                  check ->
                      report.toBuilder().definition(CheckJson.timesAsDefinition(check)).build())
              .orElse(report));
    }
    return InstanceBuilder.from(instance).checkReports(checks).build();
  }

  private void warnOfOmitted(List<ServiceInstance> registrations, Set<String> wanted) {
    Set<String> before = omitted;
    omitted =
        registrations.stream()
            .filter(instance -> belongsInConsul(instance) && !wanted.contains(instance.id()))
            .map(ServiceInstance::id)
            .collect(Collectors.toSet());
    for (String id : omitted) {
      if (!before.contains(id)) {
        log.warn(
            "could not register service {} in Consul: the ID of another service of this member"
                + " differs from it only in case; change one of the two",
            id);
      }
    }
  }

  /**
   * Returns the instances that the given member should have in Consul, keyed by ID. Consul IDs are
   * case-insensitive, so if two IDs differ only in case, only the first is kept. Otherwise they
   * would overwrite each other on every repair.
   */
  static Map<String, ServiceInstance> wanted(
      List<ServiceInstance> registrations, CatalogSnapshot published, String member) {
    Map<String, ServiceInstance> wanted = new LinkedHashMap<>();
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (ServiceInstance instance : registrations) {
      if (belongsInConsul(instance) && taken.add(instance.id())) {
        wanted.put(instance.id(), withPublishedOutputs(instance, published, member));
      }
    }
    return wanted;
  }

  /**
   * Replaces the instance's check outputs with the ones last published through gossip. The registry
   * delays output-only changes, and this applies the same delay to Consul, where every write wakes
   * all of the service's watchers.
   */
  private static ServiceInstance withPublishedOutputs(
      ServiceInstance instance, CatalogSnapshot snapshot, String member) {
    Optional<ServiceInstance> published =
        snapshot.service(instance.service()).entries().stream()
            .filter(entry -> entry.node().name().equals(member))
            .map(ServiceEntry::instance)
            .filter(candidate -> candidate.id().equals(instance.id()))
            .findFirst();
    List<CheckReport> checks = new ArrayList<>();
    for (CheckReport check : instance.checks()) {
      checks.add(
          published
              .flatMap(shown -> shown.check(check.id()))
              .filter(shown -> shown.status() == check.status())
              .map(shown -> check.toBuilder().output(shown.output()).build())
              .orElse(check));
    }
    return InstanceBuilder.from(instance).checkReports(checks).build();
  }

  /**
   * Registers an instance. A rejection is logged once, and is logged again only after the instance
   * changes.
   */
  private void register(ServiceInstance instance) {
    try {
      CompletableFuture<Void> unused =
          registration
              .register(instance, ConsulToken.ofService(cluster.registry(), instance.id()))
              .whenComplete((done, failure) -> logFailure(instance, failure));
    } catch (IllegalArgumentException e) {
      logFailure(instance, e);
    }
  }

  private void logFailure(ServiceInstance instance, @Nullable Throwable failure) {
    // The registration already logs server rejections.
    if (failure != null && !(Futures.unwrap(failure) instanceof ConsulException) && !closed) {
      log.warn("could not register service {} in Consul: {}", instance.id(), failure.toString());
    }
  }

  /** Stops syncing. Existing registrations are kept. */
  @Override
  public void close() {
    closed = true;
    watch.close();
    update.close();
  }
}
