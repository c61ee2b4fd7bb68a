package io.paceline.http.internal.agent;

import static io.paceline.catalog.internal.registry.RegisteredService.LEASE_CHECK_PREFIX;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.registry.RegisteredCheck;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.consul.internal.json.AcknowledgementsJson;
import io.paceline.consul.internal.json.ConsulJson;
import io.paceline.consul.internal.json.LeaseJson;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.blocking.BlockingQueries;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.registration.Registration;
import io.paceline.http.internal.registration.ScopedRegistry;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /v1/paceline/lease}, where non-member applications register their instances.
 * Thread-safe.
 *
 * <p>After registering an instance, an application sends back-to-back renewal requests, and the
 * agent holds each one for a few seconds. This long poll lets each side notice immediately when the
 * other exits:
 *
 * <ul>
 *   <li>If the application is killed, the kernel closes its connection and the agent removes the
 *       instance. If the host becomes unreachable, the instance's TTL check turns critical instead.
 *   <li>If the agent is shutting down, it responds with 503, then waits for the application to
 *       register with another agent and deregister from this one.
 * </ul>
 */
public final class LeaseApi {
  private static final Logger log = LoggerFactory.getLogger(LeaseApi.class);

  private static final Duration MAX_HOLD_TIME = Duration.ofSeconds(5);
  private static final Duration TTL = Duration.ofSeconds(15);
  private static final Duration REMOVE_AFTER = Duration.ofMinutes(1);

  /** How long an instance is kept after a disconnect, to let its application reconnect. */
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(1);

  /**
   * The handover timeout, which is long enough for the new agent to collect acknowledgements. A new
   * registration is no drain, so that agent does not also wait for Consul's clients.
   */
  private static final Duration MOVE_TIME = Acknowledgements.TIMEOUT.plusSeconds(1);

  private static final HttpReply STOPPING = HttpReply.text(503, "the agent is stopping");
  private static final HttpReply DISCONNECTED = HttpReply.text(499, "the client has disconnected");

  private final LocalAgent agent;
  private final ManagedRegistry registry;
  private final boolean keepsTokens;

  /**
   * Pending renewal replies, keyed by instance ID. Includes replies to clients that have just
   * disconnected.
   */
  private final Map<String, CompletableFuture<HttpReply>> renewals = new ConcurrentHashMap<>();

  private volatile boolean stopping;

  /**
   * Creates the endpoints.
   *
   * @param keepsTokens whether to store the caller's token and use it to write the service to
   *     Consul
   */
  public LeaseApi(LocalAgent agent, boolean keepsTokens) {
    this.agent = agent;
    this.registry = agent.registry();
    this.keepsTokens = keepsTokens;
  }

  public void addTo(Router.Builder routes) {
    routes
        .write("/v1/paceline/lease", Permission.REGISTER, this::register)
        .put("/v1/paceline/lease/", Permission.REGISTER, this::renew)
        .put("/v1/paceline/acknowledged", Permission.REGISTER, this::acknowledged);
  }

  private CompletionStage<HttpReply> register(HttpCall call) {
    ServiceInstance instance = ConsulJson.readRequest(call.body(), LeaseJson.class).toInstance();
    HealthCheck lease =
        HealthCheck.ttl(TTL)
            .id(LEASE_CHECK_PREFIX + instance.id())
            .name("Application is connected to its agent")
            .initialStatus(HealthStatus.PASSING)
            .deregisterAfter(REMOVE_AFTER)
            .build();
    Registration registration =
        new Registration(instance, List.of(lease), Optional.empty())
            .withToken(keepsTokens ? call.aclToken().orElse("") : "");
    return new ScopedRegistry(registry, call)
        .change(
            transaction -> {
              if (stopping) {
                return STOPPING;
              }
              registration.applyTo(transaction, _ -> true);
              renewals.remove(instance.id());
              return HttpReply.empty();
            });
  }

  private CompletionStage<HttpReply> renew(HttpCall call) {
    String id = call.rest();
    RegisteredCheck lease = lease(id).orElse(null);
    if (lease == null) {
      return CompletableFuture.completedStage(HttpReply.text(404, "no lease has the ID " + id));
    }
    Duration wait = Collections.min(List.of(BlockingQueries.wait(call), MAX_HOLD_TIME));
    CompletableFuture<HttpReply> reply = new CompletableFuture<>();
    call.caller().onDisconnect(() -> reply.complete(DISCONNECTED));
    ScopedRegistry scoped = new ScopedRegistry(registry, call);
    return scoped
        .report(lease, CheckResult.PASSING)
        .thenCompose(
            _ -> {
              hold(scoped, id, reply);
              return SharedThreads.completeAfter(wait, reply, HttpReply.empty());
            });
  }

  private void hold(ScopedRegistry scoped, String id, CompletableFuture<HttpReply> reply) {
    // If this renewal's client has already disconnected, keep the existing entry, which may be
    // newer.
    renewals.merge(id, reply, (other, own) -> own.isDone() ? other : own);
    if (stopping) {
      reply.complete(STOPPING);
    }
    reply
        .thenCompose(made -> made.equals(DISCONNECTED) ? expire(scoped, id, reply) : Futures.DONE)
        .whenComplete((_, _) -> renewals.remove(id, reply));
  }

  /**
   * Removes an instance unless its application reconnects. The instance's TTL check acts as a
   * fallback.
   */
  @SuppressWarnings("ReferenceEquality") // Each renewal has its own future, so compare by identity.
  private CompletableFuture<Void> expire(
      ScopedRegistry scoped, String id, CompletableFuture<HttpReply> reply) {
    return SharedThreads.completeAfter(RECONNECT_TIME, new CompletableFuture<Boolean>(), true)
        .thenCompose(
            _ ->
                scoped.change(
                    transaction ->
                        renewals.get(id) == reply
                            && lease(id).isPresent()
                            && transaction.deregister(id)))
        .thenAccept(
            removed -> {
              if (removed) {
                log.info("removed instance {}: its application has disconnected", id);
              }
            });
  }

  private Optional<RegisteredCheck> lease(String id) {
    return registry
        .check(LEASE_CHECK_PREFIX + id)
        .filter(lease -> lease.serviceId().equals(id) && lease.check().isTtl());
  }

  private CompletionStage<HttpReply> acknowledged(HttpCall call) {
    call.caller().changesNothing();
    return registry
        .acknowledged()
        .thenApply(outcome -> HttpReply.json(call, AcknowledgementsJson.of(outcome)));
  }

  /**
   * Stops accepting leases and asks applications to move to other agents. The future completes once
   * they have all moved, and says whether there were any. Instances that have not moved within four
   * seconds stay registered. The future never fails.
   */
  public CompletableFuture<Boolean> handOver() {
    stopping = true;
    if (!hasLeases()) {
      return CompletableFuture.completedFuture(false);
    }
    log.info("asking the applications that are registered here to move to other agents");
    CompletableFuture<Boolean> moved = new CompletableFuture<>();
    agent.watchWhile(
        () -> !moved.isDone(),
        () -> {
          if (!hasLeases()) {
            moved.complete(true);
          }
        });
    renewals.values().forEach(reply -> reply.complete(STOPPING));
    return SharedThreads.completeAfter(MOVE_TIME, moved, true);
  }

  /**
   * Returns whether any lease is active. Expired leases are ignored because their applications are
   * gone.
   */
  private boolean hasLeases() {
    return registry.registrations().stream()
        .flatMap(instance -> instance.check(LEASE_CHECK_PREFIX + instance.id()).stream())
        .anyMatch(lease -> lease.status() == HealthStatus.PASSING);
  }
}
