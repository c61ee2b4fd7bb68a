package io.paceline.catalog.internal.registry;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistration;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.validation.Arguments;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry's {@link ServiceRegistration}. It is open as long as its {@link
 * DefaultRegisteredService} refers to it. Each method tests that on the registry's thread, in the
 * same step as its change, so it cannot touch a successor. Immutable.
 */
final class RegistrationHandle implements ServiceRegistration {
  private static final Logger log = LoggerFactory.getLogger(RegistrationHandle.class);

  private final LocalRegistry registry;

  /** The instance as the application supplied it, without the fields added by the registry. */
  private final ServiceInstance instance;

  private final List<HealthCheck> checks;

  private RegistrationHandle(
      LocalRegistry registry, ServiceInstance instance, List<HealthCheck> checks) {
    this.registry = registry;
    this.instance = instance;
    this.checks = checks;
  }

  static ServiceRegistration register(LocalRegistry registry, String service, int port) {
    Arguments.require(
        port >= 1 && port <= 65_535,
        "port",
        port,
        "be the one that the server has bound, from 1 to 65535");
    ServiceInstance instance = ServiceInstance.builder(service).port(port).build();
    return register(
        registry,
        transaction -> new RegistrationHandle(registry, withId(instance, transaction), List.of()));
  }

  static ServiceRegistration register(
      LocalRegistry registry, ServiceInstance instance, List<HealthCheck> checks) {
    DefaultRegisteredService.requireValid(instance.id(), checks);
    return register(registry, _ -> new RegistrationHandle(registry, instance, checks));
  }

  private static ServiceRegistration register(
      LocalRegistry registry, Function<RegistryTransaction, RegistrationHandle> create) {
    record Registered(RegistrationHandle handle, Optional<RegistrationHandle> replaced) {}
    Registered registered =
        registry.awaitVisible(
            registry.change(
                transaction -> {
                  RegistrationHandle handle = create.apply(transaction);
                  return new Registered(
                      handle, ((DefaultRegistryTransaction) transaction).register(handle));
                }));
    registered.replaced().ifPresent(registered.handle()::warnIfAccidental);
    return registered.handle();
  }

  private void warnIfAccidental(RegistrationHandle replaced) {
    if (id().equals(instance.service()) && replaced.instance.port() != instance.port()) {
      log.warn(
          "the instance of {} at port {} replaced the one at port {}; to keep both, give each an"
              + " ID",
          instance.service(),
          instance.port(),
          replaced.instance.port());
    }
  }

  /**
   * Gives an instance the ID under which it is already registered, or else an unused one. IDs are
   * sequential rather than port-based. That way, a process that crashes and restarts on different
   * ports overwrites its stale entries in Consul.
   */
  private static ServiceInstance withId(ServiceInstance instance, RegistryTransaction transaction) {
    for (RegisteredService service : transaction.find(ServiceAttribute.NAME, instance.service())) {
      Optional<ServiceInstance> same =
          handleOf(service)
              .map(RegistrationHandle::instance)
              .filter(known -> known.port() == instance.port())
              .filter(known -> known.equals(InstanceBuilder.from(instance).id(known.id()).build()));
      if (same.isPresent()) {
        return same.get();
      }
    }
    String id = instance.service();
    // Like Consul, this search ignores case.
    for (int number = 2; !transaction.find(ServiceAttribute.ID, id).isEmpty(); number++) {
      id = instance.service() + "-" + number;
    }
    return InstanceBuilder.from(instance).id(id).build();
  }

  private static Optional<RegistrationHandle> handleOf(RegisteredService service) {
    return ((DefaultRegisteredService) service).handle();
  }

  ServiceInstance instance() {
    return instance;
  }

  List<HealthCheck> checks() {
    return checks;
  }

  @Override
  public String id() {
    return instance.id();
  }

  @Override
  public void report(CheckResult result) {
    requireNonNull(result, "result");
    List<HealthCheck> ttlChecks = checks.stream().filter(HealthCheck::isTtl).toList();
    if (ttlChecks.size() != 1) {
      throw new IllegalStateException(
          "instance %s must have exactly one TTL check to report, but has %s"
              .formatted(id(), ttlChecks.size()));
    }
    try {
      // Bypasses the queue of changes, so that a check result does not wait for the disk.
      registry.awaitVisible(
          registry.report(id(), ttlChecks.getFirst().id(), result, now -> requireOpen(owns(now))));
    } catch (IllegalArgumentException _) {
      throw ended();
    }
  }

  @Override
  public Acknowledgements drain() {
    Instant until = Instant.now().plus(Drains.STOP_TIME);
    UnaryOperator<ServiceInstance> draining =
        old -> InstanceBuilder.from(old).drainingUntil(until).build();
    try {
      return changeAcknowledged(transaction -> transaction.update(id(), draining));
    } catch (IllegalArgumentException | IllegalStateException _) {
      // The drain failed because the catalog is over its memory limit or the member is closed.
      return Acknowledgements.NONE;
    }
  }

  @Override
  public Acknowledgements beginMaintenance(String reason) {
    requireNonNull(reason, "reason");
    return changeAcknowledged(transaction -> transaction.beginMaintenance(id(), reason));
  }

  @Override
  public void endMaintenance() {
    requireOpen(
        registry.awaitVisible(changeIfOpen(transaction -> transaction.endMaintenance(id()))));
  }

  @Override
  public void close() {
    drain();
    try {
      registry.awaitVisible(changeIfOpen(transaction -> transaction.deregister(id())));
    } catch (IllegalStateException _) {
      // The member is closed, so the instance is already gone.
    }
  }

  private Acknowledgements changeAcknowledged(Consumer<RegistryTransaction> change) {
    return Futures.join(changeIfOpen(change))
        ? Futures.join(registry.acknowledged())
        : Acknowledgements.NONE;
  }

  /** Applies a change if the registration is still open, and returns whether it was. */
  private CompletableFuture<Boolean> changeIfOpen(Consumer<RegistryTransaction> change) {
    return registry.change(
        transaction -> {
          boolean isOpen = transaction.service(id()).filter(this::owns).isPresent();
          if (isOpen) {
            change.accept(transaction);
          }
          return isOpen;
        });
  }

  private boolean owns(RegisteredService service) {
    return handleOf(service).equals(Optional.of(this));
  }

  private void requireOpen(boolean isOpen) {
    if (!isOpen) {
      throw ended();
    }
  }

  private IllegalStateException ended() {
    return new IllegalStateException(
        "the registration of instance "
            + id()
            + " has ended: it was closed, deregistered or replaced");
  }

  @Override
  public String toString() {
    return "ServiceRegistration[" + id() + " at port " + instance.port() + "]";
  }
}
