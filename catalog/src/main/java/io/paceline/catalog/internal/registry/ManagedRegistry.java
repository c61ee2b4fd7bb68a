package io.paceline.catalog.internal.registry;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.ChangeToken;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.Names;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The internal registry interface, which adds atomic changes, node checks, maintenance mode and
 * tokens. Pass {@link RegisteredService#NODE} as the service ID to refer to the node itself.
 * Thread-safe.
 */
public interface ManagedRegistry extends ServiceRegistry {
  /** Returns the service with the given ID, if it is registered. */
  Optional<RegisteredService> service(String id);

  /** Returns the instance with the given ID, as {@link #registrations} lists it. */
  Optional<ServiceInstance> registration(String id);

  /**
   * Returns the services that have the given value, ignoring case, in the order of their IDs. The
   * same list is returned until one of them changes.
   */
  List<RegisteredService> find(ServiceAttribute attribute, String value);

  /** Returns a token that differs after any change to the services, their checks or the node's. */
  ChangeToken changeToken();

  /** Returns the local check with the given ID. If several share it, {@link #find}'s first wins. */
  default Optional<RegisteredCheck> check(String id) {
    return find(ServiceAttribute.CHECK_ID, id).stream()
        .flatMap(
            owner -> owner.check(id).map(check -> new RegisteredCheck(owner.key(), check)).stream())
        .findFirst();
  }

  /** Lists all local checks, which takes linear time. */
  List<RegisteredCheck> checks();

  /** Returns the last results of the node checks, including the node's maintenance check. */
  List<CheckReport> nodeChecks();

  /**
   * Returns a message for the operator if changes are in effect that the disk has not accepted yet,
   * so that a restart would undo them.
   */
  Optional<String> unsavedChanges();

  /** Like {@link #registerAsync(ServiceInstance, HealthCheck...)}, with the checks in a list. */
  CompletableFuture<Void> registerAsync(ServiceInstance instance, List<HealthCheck> checks);

  @Override
  default CompletableFuture<Void> registerAsync(ServiceInstance instance, HealthCheck... checks) {
    return registerAsync(instance, List.of(checks));
  }

  /**
   * Makes {@code register} and its handles wait for a catalog that follows this registry
   * asynchronously.
   *
   * @param caughtUp returns a future that completes once that catalog shows the published changes
   */
  void setCatalogBarrier(Supplier<CompletableFuture<Void>> caughtUp);

  /**
   * Applies several changes atomically.
   *
   * @param change makes the changes on a transaction. It runs on another thread, must not block,
   *     and may run more than once. If it throws, the future fails with that exception
   */
  <T> CompletableFuture<T> change(Function<? super RegistryTransaction, T> change);

  /**
   * Like {@link #report(String, String, CheckResult)}, but checks a precondition on the service
   * atomically.
   *
   * @param precondition runs on another thread and must not block; if it throws, nothing is
   *     reported, and the future fails with that exception
   */
  CompletableFuture<Void> report(
      String id,
      String checkId,
      CheckResult result,
      Consumer<? super RegisteredService> precondition);

  @Override
  default CompletableFuture<Void> report(String id, String checkId, CheckResult result) {
    return report(id, checkId, result, _ -> {});
  }

  @Override
  default CompletableFuture<Void> update(String id, UnaryOperator<ServiceInstance> change) {
    requireNonNull(id, "id");
    requireNonNull(change, "change");
    return change(
        transaction -> {
          transaction.update(id, change);
          return null;
        });
  }

  @Override
  default CompletableFuture<Acknowledgements> drain(String id, Duration time) {
    Instant until = Instant.now().plus(Arguments.notNegative("drain time", time));
    return update(id, old -> InstanceBuilder.from(old).drainingUntil(until).build())
        .thenCompose(_ -> acknowledged());
  }

  @Override
  default CompletableFuture<Void> beginMaintenance(String id, String reason) {
    Names.require("service id", id);
    requireNonNull(reason, "reason");
    return change(
        transaction -> {
          transaction.beginMaintenance(id, reason);
          return null;
        });
  }

  @Override
  default CompletableFuture<Void> endMaintenance(String id) {
    Names.require("service id", id);
    return change(
        transaction -> {
          transaction.endMaintenance(id);
          return null;
        });
  }

  @Override
  default CompletableFuture<Boolean> deregister(String id) {
    requireNonNull(id, "id");
    return change(transaction -> transaction.deregister(id));
  }

  /**
   * Undoes a registration by registering what {@link #service} returned before it, with the same
   * origin and token. As with any re-registration, checks keep their latest status.
   */
  default CompletableFuture<Void> revertTo(RegisteredService previous) {
    Origin origin = ((DefaultRegisteredService) previous).origin();
    return change(
        transaction -> {
          ((DefaultRegistryTransaction) transaction)
              .from(origin)
              .register(previous.instance(), previous.checks());
          previous.token().ifPresent(token -> transaction.setToken(previous.key(), token));
          return null;
        });
  }

  /**
   * Registers a source of acknowledgements, such as the gossip peers or the Consul servers. Drains
   * and {@link #acknowledged} wait for all such sources.
   *
   * @param acknowledger returns a future that completes once everything published so far has been
   *     received; must not block
   */
  void addAcknowledger(Supplier<CompletableFuture<Acknowledgements>> acknowledger);

  /**
   * Checks that the registry thread is responsive. The future completes once the thread has run a
   * no-op task, without waiting for disk I/O.
   */
  CompletableFuture<Void> ping();
}
