package io.paceline.service.checks;

import io.paceline.service.Check;
import io.paceline.service.ServiceCatalog;
import io.paceline.service.ServiceInstance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The services that this process registers, with their checks: the one way to change them. Safe for
 * use by many threads.
 *
 * <p>A change is checked, then stored if there is a data directory, then published. If its future
 * fails, no member has seen any of it: with {@link IllegalArgumentException} if it breaks a rule or
 * a limit, with {@link java.io.IOException} if it could not be stored. When a future is done, every
 * reader at this node sees the change. Changes are made in the order of the calls.
 *
 * <p>A data directory keeps services, checks, their last results, maintenance and drain. After a
 * restart each check has its last status and runs at once; a TTL begins again. A callback is code
 * and cannot be kept: its service is critical until it is registered again.
 */
public interface ServiceRegistry {
  /**
   * The services in the order of their first registration, with the newest output of each check.
   */
  List<ServiceInstance> registrations();

  /**
   * The checks that run here, by id; the same object until one comes or goes. Of checks with one id
   * the first is shown.
   */
  Map<String, RegisteredCheck> checks();

  /** The last results of the checks of the node as a whole, and its maintenance. */
  List<Check> nodeChecks();

  /**
   * Runs the listener on the executor after changes of {@link #nodeChecks}. The catalog does not
   * notice them while the node has no service.
   */
  ServiceCatalog.Subscription watchNodeChecks(Runnable listener, Executor executor);

  /**
   * Makes several changes as one: all of them, or none.
   *
   * @param change runs on another thread, must not block, and may run again; the future fails with
   *     what it throws
   */
  <T> CompletableFuture<T> change(Function<? super RegistryDraft, T> change);

  /**
   * A service reports to one of its TTL checks, and has until the next TTL for the next report.
   *
   * @param id of the service; {@link RegisteredService#NODE} for the node
   * @return done when every reader at this node sees the status; fails with {@link
   *     IllegalArgumentException} if there is no such check
   */
  CompletableFuture<Void> report(String id, String checkId, CheckResult result);

  /** Registers a service without checks, or replaces the one with its id. */
  default CompletableFuture<Void> register(ServiceInstance instance) {
    return register(instance, List.of());
  }

  /**
   * Registers a service, or replaces the one with its id; its node's name is filled in, and the
   * begin of its warm-up if it has one. These checks run from now on, in this process. One that the
   * service had under the same id goes on from its last result; others end. Peers are told when a
   * status changes, and of a new output alone within 5 minutes.
   *
   * @param checks at most {@value RegisteredService#CHECKS_MAX}, with different ids
   */
  default CompletableFuture<Void> register(ServiceInstance instance, List<HealthCheck> checks) {
    return change(
        draft -> {
          draft.register(instance, checks);
          return null;
        });
  }

  /**
   * Changes a service; its checks go on. Fails with {@link IllegalArgumentException} if there is
   * none with this id.
   *
   * @param change gives the new description, under the same id; see {@link #change}
   */
  default CompletableFuture<Void> update(String id, UnaryOperator<ServiceInstance> change) {
    return change(
        draft -> {
          draft.update(id, change);
          return null;
        });
  }

  /**
   * Asks callers to begin no new work at a service: it drains for this long. It is not deregistered
   * then; do that when the work is done.
   */
  default CompletableFuture<Void> drain(String id, Duration time) {
    long until = System.currentTimeMillis() + time.toMillis();
    return update(id, old -> old.toBuilder().drainingUntilEpochMillis(until).build());
  }

  /** Removes a service and its checks; tells whether it was there. */
  default CompletableFuture<Boolean> deregister(String id) {
    return change(draft -> draft.deregister(id));
  }
}
