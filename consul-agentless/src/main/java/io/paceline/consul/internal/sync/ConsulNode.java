package io.paceline.consul.internal.sync;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.registry.OriginRegistry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.internal.client.AddressWatch;
import io.paceline.consul.internal.client.ConsulAddress;
import io.paceline.consul.internal.client.ConsulConnection;
import io.paceline.consul.internal.client.NodeAddress;
import io.paceline.consul.internal.cluster.Cluster;
import io.paceline.consul.internal.cluster.LocalServices;
import io.paceline.consul.internal.read.ConsulFront;
import io.paceline.consul.internal.register.NodeDescription;
import io.paceline.consul.internal.register.NodeRegistration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process's node in Consul. It writes the local registry's services to the servers, keeps the
 * node's session alive, and removes the node when the process leaves. Every entry point registers
 * through this class. Thread-safe; only {@link #awaitAccepted} and the methods that leave block.
 */
public final class ConsulNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ConsulNode.class);

  /**
   * How long a client takes to read a change from Consul, whether it watches the service or polls
   * up to 30 services.
   */
  private static final Duration READ_DELAY = Duration.ofSeconds(2);

  /** How long the node's first registration may take, including up to 5 s of jitter. */
  private static final Duration START_MAX = Duration.ofSeconds(10);

  private final ConsulConnection servers;
  private final Cluster members;
  private final Optional<ConsulFront> catalog;
  private final CompletableFuture<Void> wanted = new CompletableFuture<>();
  private final CompletableFuture<Void> registered = new CompletableFuture<>();
  private final CompletableFuture<Void> registeredOrLate =
      wanted.thenCompose(now -> SharedThreads.completeAfter(START_MAX, registered.copy(), null));

  private volatile NodeDescription description;
  private volatile Optional<NodeRegistration> registration = Optional.empty();
  private volatile Optional<RegistrySync> sync = Optional.empty();
  private volatile Subscription route = () -> {};
  private volatile boolean ended;

  /**
   * Creates a node that writes nothing until {@link #start}. Close it before the servers.
   *
   * @param catalog the catalog in which changes to local instances should appear immediately
   */
  public ConsulNode(
      ConsulConnection servers,
      NodeDescription description,
      Cluster members,
      Optional<ConsulFront> catalog) {
    this.servers = servers;
    this.description = description;
    this.members = members;
    this.catalog = catalog;
    servers.group().failStop().onFailure(reason -> close());
  }

  /** Starts writing to Consul, unless the process has already left. */
  public synchronized void start() {
    if (!ended) {
      logAddress(description.address());
      if (ConsulAddress.isLoopbackHost(description.address())
          && servers.group().config().servers().stream().noneMatch(ConsulAddress::isLoopback)) {
        log.warn(
            "registering the loopback address {} in Consul, whose servers are on other hosts; to let those hosts reach this member's services, set the bind or advertise address",
            description.address());
      }
      NodeRegistration own = NodeRegistration.start(servers, description);
      registration = Optional.of(own);
      wanted.thenCompose(now -> own.registerNode()).thenRun(() -> registered.complete(null));
      sync = Optional.of(RegistrySync.start(servers.group(), members, own, catalog));
      members.registry().addAcknowledger(this::acknowledged);
    }
  }

  /**
   * Keeps the node at the address from which this host reaches the servers. Call it after {@link
   * #start}, if {@link NodeAddress} chose the initial address.
   */
  public synchronized void followRoute() {
    if (NodeAddress.isProvisional(description.address())) {
      route = AddressWatch.ofRoute(servers.group(), this::moveTo);
    }
  }

  private void logAddress(String address) {
    log.info(
        "the address of node {} in Consul is {}; if callers need another one, set 'advertise'",
        description.node(),
        address);
  }

  /** Returns the node's name and current address. */
  public NodeDescription description() {
    return registration
        .map(own -> description.toBuilder().address(own.address()).build())
        .orElse(description);
  }

  /** Returns the registration, or empty before {@link #start}. */
  public Optional<NodeRegistration> registration() {
    return registration;
  }

  /** Changes the address of a running node, both in Consul and in this process's lookups. */
  public void moveTo(String address) {
    if (running().filter(started -> started.moveTo(address)).isPresent()) {
      logAddress(address);
    }
  }

  /** Replaces the node's metadata in the background. */
  public synchronized void setMeta(Map<String, String> meta) {
    description = description.toBuilder().meta(meta).build();
    registration.ifPresent(own -> own.setMeta(meta));
  }

  /**
   * Registers the node even if it has no services, so that it can own sessions.
   *
   * @return whether the node has been registered, within 10 s of the first call
   */
  public CompletableFuture<Boolean> register() {
    wanted.complete(null);
    return registeredOrLate.thenApply(over -> registered.isDone());
  }

  /**
   * Returns a future that completes when the Consul servers accept the given local instance, or
   * fails if they reject it.
   */
  public CompletableFuture<Void> accepted(String id) {
    return running()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    ended ? "this member has left Consul" : "this member is not active yet"))
        .accepted(id);
  }

  /** Blocks until the instance is {@link #accepted}, and explains a failure. */
  public void awaitAccepted(String id, Duration timeout)
      throws ConsulException, TimeoutException, InterruptedException {
    try {
      accepted(id).get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      String reason =
          registration
              .flatMap(own -> own.state().problem())
              .map(problem -> ": " + problem)
              .orElse("");
      throw new TimeoutException(
          "Consul has not accepted instance " + id + " within " + DisplayText.of(timeout) + reason);
    } catch (ExecutionException e) {
      Throwable cause = requireNonNull(e.getCause());
      String text = "could not register instance " + id + " in Consul: " + cause.getMessage();
      if (cause instanceof ConsulException refusal && refusal.kind() != Kind.CANCELLED) {
        throw new ConsulException(refusal.kind(), text, refusal);
      }
      throw new IllegalStateException(text, cause);
    }
  }

  /**
   * Returns a future that completes when the servers have stored or rejected the changes made so
   * far.
   */
  public CompletableFuture<Void> written() {
    return running().map(RegistrySync::written).orElse(Futures.DONE).exceptionally(logged -> null);
  }

  /**
   * Limits the wait for a write. As with a Consul agent, a client can usually read its registration
   * back, but an outage does not fail it.
   */
  public CompletableFuture<Void> awaitBriefly(
      Duration patience, Supplier<CompletableFuture<Void>> write) {
    return servers.group().monitor().isDown()
        ? Futures.DONE
        : SharedThreads.completeAfter(patience, write.get(), null);
  }

  private Optional<RegistrySync> running() {
    return sync.filter(started -> !ended);
  }

  private CompletableFuture<Acknowledgements> acknowledged() {
    return running()
        .map(running -> running.acknowledged().thenCompose(this::afterClientsHaveRead))
        .orElseGet(() -> CompletableFuture.completedFuture(Acknowledgements.NONE));
  }

  /** Allows time for clients to read a change if, without gossip, they cannot be asked. */
  private CompletableFuture<Acknowledgements> afterClientsHaveRead(Acknowledgements written) {
    return members instanceof LocalServices && written.isComplete()
        ? SharedThreads.completeAfter(READ_DELAY, new CompletableFuture<>(), written)
        : CompletableFuture.completedFuture(written);
  }

  /**
   * Drains the local services, and then removes the node from Consul. Each step blocks for at most
   * 5 s. Later calls do nothing.
   */
  public synchronized void leave() {
    route.close();
    if (running().isPresent()) {
      drain();
      ended = true;
      // Stop syncing first, to prevent writes to the node after it is removed.
      sync.orElseThrow().close();
      if (registration.orElseThrow().leave()) {
        log.info("left Consul's catalog");
      }
    }
    ended = true;
  }

  /**
   * Like {@link #leave}, but keeps the node if the application has a session, or if Consul does not
   * answer within 5 s. Removing the node would release locks under which the application may still
   * be working. The services that it registered through the HTTP API are removed in any case.
   */
  public synchronized void leaveKeepingSessions() {
    if (running().isEmpty() || !mayHaveSessions()) {
      leave();
      return;
    }
    drain();
    new OriginRegistry(members.registry(), Origin.Kind.HTTP).deregisterAll().join();
    awaitBriefly(Acknowledgements.TIME_LIMIT, this::written).join();
  }

  private boolean mayHaveSessions() {
    if (!wanted.isDone()) {
      return false;
    }
    CompletableFuture<Boolean> found = registration.orElseThrow().hasApplicationSessions();
    return SharedThreads.failAfter(Acknowledgements.TIME_LIMIT, found)
        .exceptionally(unknown -> true)
        .join();
  }

  private void drain() {
    Duration limit = Acknowledgements.TIME_LIMIT.plus(READ_DELAY);
    SharedThreads.completeAfter(limit, members.registry().drainAll(), Acknowledgements.NONE)
        .exceptionally(closedAlready -> Acknowledgements.NONE)
        .join();
  }

  /** Stops writing. Without a prior {@link #leave}, the node stays in Consul. */
  @Override
  public void close() {
    ended = true;
    route.close();
    sync.ifPresent(RegistrySync::close);
    registration.ifPresent(NodeRegistration::abort);
  }
}
