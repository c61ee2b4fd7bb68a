package io.paceline.consul.internal.register;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.client.ConsulConnection;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.json.AddressFamily;
import io.paceline.consul.internal.mapping.ServiceMeta;
import io.paceline.consul.internal.reap.DeadPeerReaper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the desired instances to a {@link RegistrationEngine} and completes callers' futures as
 * the changes are applied.
 *
 * <p>Thread-safe. Only {@link #leave} and {@link #close} block. Futures complete on shared threads,
 * so chained callbacks may block.
 */
public final class NodeRegistration implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeRegistration.class);

  /** The timeout for {@link #leave}. It allows failover past two unresponsive servers. */
  private static final Duration LEAVE_MAX = Duration.ofSeconds(5);

  private final ServerGroup servers;
  private final NodeDescription config;
  private final RegistrationEngine engine;
  private final DeadPeerReaper reaper;
  private final CompletableFuture<Void> nodeRegistered = new CompletableFuture<>();

  // guarded by this
  private final Map<String, ServiceInstance> wanted = new LinkedHashMap<>();
  private String address;
  private final Map<String, ConsulToken> tokens = new HashMap<>();
  private final List<Waiter> waiters = new ArrayList<>();
  // Whether there are changes that tellEngine() has not yet passed to the engine.
  private boolean changed;
  private boolean closed;
  private boolean nodeFailing;
  private Runnable onConflictChange = () -> {};
  private State state = new State(false, Optional.empty(), false, 0);

  /**
   * The state of the registration.
   *
   * @param registered whether all instances are in the catalog, as far as this process knows
   * @param problem the failure that prevents the registration
   * @param conflict whether another process with the same name has the node
   * @param incarnation how many times this process has claimed or reclaimed its node
   */
  public record State(
      boolean registered, Optional<FailedWrite> problem, boolean conflict, long incarnation) {}

  /** A caller waiting for a registration, or for a deregistration if the instance is empty. */
  private record Waiter(
      String id, Optional<ServiceInstance> instance, CompletableFuture<Boolean> done) {}

  private NodeRegistration(ServerGroup servers, NodeDescription config) {
    this.servers = servers;
    this.config = config;
    this.address = config.address();
    // Hold the lock, because the engine may call report() before the constructor returns.
    synchronized (this) {
      this.engine = new RegistrationEngine(servers, config, this::report);
      this.reaper = new DeadPeerReaper(servers, config);
    }
  }

  /**
   * Starts a registration that has no services yet. Close the registration before closing the
   * Consul client.
   */
  public static NodeRegistration start(ConsulConnection servers, NodeDescription config) {
    return new NodeRegistration(servers.group(), config);
  }

  /** Returns the name of the node that the services are registered on. */
  public String node() {
    return config.node();
  }

  /** Returns the settings that this registration was started with. */
  public NodeDescription config() {
    return config;
  }

  /**
   * Registers the node even if it has no services, for example so that it can own lock sessions.
   *
   * @return a future that completes once the catalog shows the node as alive, or fails if this
   *     registration is closed first. If the servers reject the node, the write is retried and
   *     {@link #state} reports the reason
   */
  public CompletableFuture<Void> registerNode() {
    servers.driver().execute(engine::wantNode);
    return nodeRegistered.whenCompleteAsync((done, failure) -> {}, SharedThreads.EXECUTOR);
  }

  /** Asks the leader whether the node has sessions besides the one that shows its liveness. */
  public CompletableFuture<Boolean> hasApplicationSessions() {
    return servers.submit(engine::hasApplicationSessions);
  }

  /** Registers an instance with the client's token. The future fails if the servers reject it. */
  public CompletableFuture<Void> register(ServiceInstance instance) {
    return register(instance, ConsulToken.NONE);
  }

  /**
   * Like {@link #register(ServiceInstance)}, but with a per-instance ACL token. The token needs
   * only {@code service:write}. It is also used to re-register and deregister the instance.
   *
   * @param token the instance's token, or {@link ConsulToken#NONE} to use the client's configured
   *     token
   */
  public CompletableFuture<Void> register(ServiceInstance instance, ConsulToken token) {
    requireNonNull(token, "token");
    ServiceInstance ours = InstanceBuilder.from(instance).node(node()).build();
    requireValid(ours);
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    synchronized (this) {
      wanted.put(ours.id(), ours);
      tokens.put(ours.id(), token);
      await(new Waiter(ours.id(), Optional.of(ours), done));
    }
    return done.thenApply(was -> null);
  }

  /**
   * Validates an instance as {@link #register} does, without registering it.
   *
   * @throws IllegalArgumentException if Consul's rules forbid the instance
   */
  public static void requireValid(ServiceInstance instance) {
    ServiceMeta.write(instance);
    if (instance.address().filter(AddressFamily::isUnspecified).isPresent()) {
      throw new IllegalArgumentException("Consul rejects a wildcard as the address of a service");
    }
  }

  /** Deregisters the instance with the given ID. The result indicates whether it was registered. */
  public CompletableFuture<Boolean> deregister(String id) {
    requireNonNull(id, "id");
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    synchronized (this) {
      boolean was = wanted.remove(id) != null;
      tokens.remove(id);
      await(new Waiter(id, Optional.empty(), done));
      return done.thenApply(ignored -> was);
    }
  }

  /**
   * Returns a future that completes once all pending registrations and deregistrations are done, or
   * fails if any of them fails.
   */
  public synchronized CompletableFuture<Void> written() {
    return waiters.isEmpty()
        ? Futures.DONE
        : CompletableFuture.allOf(
                waiters.stream().map(Waiter::done).toArray(CompletableFuture<?>[]::new))
            .thenCompose(
                // Check again, because a superseded write completes while its replacement is still
                // pending.
                settled -> written());
  }

  private synchronized void await(Waiter waiter) {
    if (closed) {
      SharedThreads.fail(waiter.done(), new IllegalStateException("closed"));
      return;
    }
    waiters.add(waiter);
    if (!changed) {
      changed = true;
      servers.driver().execute(this::tellEngine);
    }
  }

  private synchronized void tellEngine() {
    changed = false;
    engine.want(wanted, tokens);
  }

  /** Returns the node's current address, which may not have been written to Consul yet. */
  public synchronized String address() {
    return address;
  }

  /**
   * Changes the node's address, which also applies to instances that have no address of their own.
   * The change is written in the background. The node keeps its services and its sessions.
   *
   * @throws IllegalArgumentException if the address is empty or a wildcard
   */
  public synchronized void moveTo(String newAddress) {
    if (!newAddress.equals(address)) {
      // Go through the builder to validate the address.
      address = config.toBuilder().address(newAddress).build().address();
      servers.driver().execute(() -> engine.wantAddress(newAddress));
    }
  }

  /**
   * Replaces the node metadata in the background. The node keeps its services and sessions.
   *
   * @throws IllegalArgumentException if the metadata is not valid in Consul
   */
  public void setMeta(Map<String, String> meta) {
    Map<String, String> valid = config.toBuilder().meta(meta).build().meta();
    servers.driver().execute(() -> engine.wantMeta(valid));
  }

  /** Returns the locally registered instances, including those not yet written to Consul. */
  public synchronized List<ServiceInstance> registrations() {
    return List.copyOf(wanted.values());
  }

  /** Returns the current state of the registration. */
  public synchronized State state() {
    return state;
  }

  /** Sets the listener for changes of {@link State#conflict}. It must not block. */
  public synchronized void onConflictChange(Runnable listener) {
    onConflictChange = listener;
  }

  /** Returns whether the last attempt to register the node itself has failed. */
  public synchronized boolean isNodeFailing() {
    return nodeFailing;
  }

  public RegistrationEngine engine() {
    return engine;
  }

  public DeadPeerReaper reaper() {
    return reaper;
  }

  /**
   * Updates the state and completes the futures of finished operations. Runs on the driver thread
   * after each round of the engine.
   */
  private synchronized void report() {
    boolean hadConflict = state.conflict();
    state =
        new State(
            !changed && engine.isComplete(),
            engine.problem(),
            engine.hasConflict(),
            engine.incarnation());
    nodeFailing = !engine.hasNode() && state.problem().isPresent();
    if (state.conflict() != hadConflict) {
      onConflictChange.run();
    }
    waiters.removeIf(this::settles);
    if (engine.hasNode()) {
      nodeRegistered.complete(null);
    }
  }

  private boolean settles(Waiter waiter) {
    boolean superseded = !waiter.instance().equals(Optional.ofNullable(wanted.get(waiter.id())));
    if (superseded || isDone(waiter)) {
      SharedThreads.complete(waiter.done(), true);
      return true;
    }
    // Ignore rejections until the engine has seen the latest change, because they may apply to the
    // previous token.
    Optional<ConsulException> refusal =
        waiter.instance().filter(one -> !changed).flatMap(engine::refusal);
    refusal.ifPresent(reason -> SharedThreads.fail(waiter.done(), reason));
    return refusal.isPresent();
  }

  private boolean isDone(Waiter waiter) {
    return waiter.instance().map(engine::has).orElseGet(() -> engine.hasNothingOf(waiter.id()));
  }

  /**
   * Removes the node and its services from the catalog in one Raft entry, and closes this
   * registration. Blocks for at most 5 s. If no server is reachable in that time, gives up and
   * relies on failure detection to clean up the node. A node owned by another process is not
   * removed.
   *
   * @return whether the node was removed
   */
  public boolean leave() {
    return stop() && removeNode();
  }

  private boolean removeNode() {
    try {
      SharedThreads.failAfter(LEAVE_MAX, servers.submit(engine::leave)).join();
      return true;
    } catch (CompletionException e) {
      Throwable cause = Futures.unwrap(e);
      String reason =
          cause instanceof TimeoutException ? "no server responded in time" : cause.getMessage();
      log.warn(
          "could not deregister node {}; if Consul has it, it is left to failure detection: {}",
          node(),
          reason);
      servers.driver().execute(engine::close);
      return false;
    }
  }

  /**
   * Calls {@link #leave}, blocking for at most 5 s. Call this before closing the Consul client.
   * Idempotent.
   */
  @Override
  public void close() {
    leave();
  }

  /**
   * Stops without deregistering. The catalog is unchanged until this process is detected as failed.
   * Calling {@link #close} afterward has no effect.
   */
  public void abort() {
    if (stop()) {
      servers.driver().execute(engine::close);
    }
  }

  private boolean stop() {
    List<Waiter> pending;
    synchronized (this) {
      if (closed) {
        return false;
      }
      closed = true;
      pending = List.copyOf(waiters);
      waiters.clear();
    }
    servers.driver().execute(reaper::close);
    nodeRegistered.completeExceptionally(new IllegalStateException("closed"));
    pending.forEach(
        waiter -> SharedThreads.fail(waiter.done(), new IllegalStateException("closed")));
    return true;
  }
}
