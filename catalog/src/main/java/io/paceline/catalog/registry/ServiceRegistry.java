package io.paceline.catalog.registry;

import io.paceline.catalog.ServiceInstance;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Registers and changes the services of this process and their checks. Thread-safe; no method
 * blocks.
 *
 * <p>A method with an invalid argument throws {@link NullPointerException} or {@link
 * IllegalArgumentException} immediately.
 *
 * <p>A change is validated, stored if there is a data directory, and then published. Its future
 * fails with {@link IllegalArgumentException} if the change names an unknown service, or breaks a
 * limit or rule of the catalog that it is published in, and with {@link java.io.IOException} if the
 * change could not be stored. No member sees any part of a failed change. When the future succeeds,
 * every reader at this node sees the change. Changes are applied in call order.
 *
 * <p>An application's registrations end with its process. An agent's data directory stores
 * services, checks, their last results, and the maintenance and drain state. After a restart, each
 * check runs immediately, and keeps its last status unless that has expired. A TTL and {@link
 * HealthCheck#deregisterAfter} also run while the process is down. A callback cannot be stored, so
 * its service is critical until it is registered again.
 */
public interface ServiceRegistry {
  /**
   * Returns the services in the order of their first registration, with the newest output of each
   * check.
   */
  List<ServiceInstance> registrations();

  /**
   * Reports a result to a TTL check and restarts its TTL.
   *
   * @param id the ID of the service
   * @return a future that completes when every reader at this node sees the status. It fails with
   *     {@link IllegalArgumentException} if there is no such check
   */
  CompletableFuture<Void> report(String id, String checkId, CheckResult result);

  /** Like {@link #register(ServiceInstance, List)}, with any number of checks. */
  default CompletableFuture<Void> register(ServiceInstance instance, HealthCheck... checks) {
    return register(instance, List.of(checks));
  }

  /**
   * Registers a service, or replaces the one with the same ID. The node's name and the start of any
   * warm-up are filled in. The given checks run in this process and replace the previous ones; a
   * check with the same id keeps its last result. Status changes are broadcast immediately,
   * output-only changes within 5 minutes.
   *
   * <p>If the ID belonged to another service name, or was not registered through Java, nothing of
   * that registration is kept. The meta key {@code paceline-origin} is reserved.
   *
   * @param checks at most 24 checks, each with a unique ID
   * @throws IllegalArgumentException if there are too many checks, duplicate ids, or an oversized
   *     check
   */
  CompletableFuture<Void> register(ServiceInstance instance, List<HealthCheck> checks);

  /**
   * Changes a service; its checks keep running. Fails with {@link IllegalArgumentException} if no
   * service has this id.
   *
   * @param change returns the new description, with the same ID and service name. It runs on
   *     another thread, must not block, and may run more than once
   */
  CompletableFuture<Void> update(String id, UnaryOperator<ServiceInstance> change);

  /**
   * Marks a service as draining, so that callers send it no new requests, and waits until the
   * callers have acknowledged the change. Stop the service's server when the future has completed.
   * The service stays registered, and drains until it is registered again.
   *
   * @param time how long the instance keeps receiving requests if all instances of its service are
   *     draining
   * @return a future that completes like that of {@link #acknowledged}, and fails like that of
   *     {@link #update}
   * @throws IllegalArgumentException if the time is negative
   */
  CompletableFuture<Acknowledgements> drain(String id, Duration time);

  /**
   * Drains all services of this node, in preparation for shutdown. The drain also applies to
   * services that are registered later, and cannot be undone. It is not stored, so no service
   * drains after a restart. Services of external nodes are not drained. Later calls return the
   * first outcome.
   *
   * @return a future that completes like that of {@link #acknowledged}, or at once if there is no
   *     service
   */
  CompletableFuture<Acknowledgements> drainAll();

  /**
   * Waits until the other members have every change whose future has completed. A member
   * acknowledges when its lookups, DNS and HTTP responses show the changes, and its listeners have
   * returned or taken half a second. If this node registers in Consul, the Consul servers must have
   * the changes too. Suspect and restarting members, members without a catalog (serf, Consul) and
   * other datacenters are not waited for. A call costs two small datagrams per member.
   *
   * @return a future that completes after at most {@link Acknowledgements#TIME_LIMIT}, with the
   *     receivers that have not acknowledged by then. It fails only if the node is closed
   */
  CompletableFuture<Acknowledgements> acknowledged();

  /** Removes a service and its checks; returns whether it existed. */
  CompletableFuture<Boolean> deregister(String id);
}
