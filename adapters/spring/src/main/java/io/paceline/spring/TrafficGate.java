package io.paceline.spring;

import static io.paceline.catalog.internal.registry.RegisteredService.NODE;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.registry.RegistryTransaction;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.internal.wiring.PacelineInternals;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps traffic away from the application's instances unless the application is running and ready.
 * The gate uses node-level checks, which apply to every instance regardless of how it was
 * registered.
 *
 * <p>Health indicators are ignored unless they belong to the group named by {@code
 * paceline.health.group}. Most indicators monitor a dependency shared by all instances, so a single
 * outage would otherwise take down the whole service.
 *
 * <p>This bean uses the default lifecycle phase, which stops first, so draining finishes before the
 * web server begins to shut down. Thread-safe.
 */
final class TrafficGate
    implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
  private static final Logger log = LoggerFactory.getLogger(TrafficGate.class);

  private static final String HEALTH = "spring:health";
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(10);

  /** A check that is always critical, because no result is ever reported for it. */
  private static final HealthCheck NOT_READY =
      HealthCheck.ttl(Duration.ofDays(365))
          .id("spring:not-ready")
          .name("readiness")
          .notes("the application does not accept traffic")
          .build();

  private final PacelineLifecycle lifecycle;
  private final Optional<ApplicationAvailability> availability;
  private final Optional<ApplicationHealth> health;
  private final PacelineProperties properties;

  private volatile boolean running;

  /**
   * @param availability the availability bean. It was created earlier, so it receives each event
   *     before this listener does
   */
  TrafficGate(
      PacelineLifecycle lifecycle,
      Optional<ApplicationAvailability> availability,
      Optional<ApplicationHealth> health,
      PacelineProperties properties) {
    this.lifecycle = lifecycle;
    this.availability = availability;
    this.health = properties.health().group().isEmpty() ? Optional.empty() : health;
    this.properties = properties;
    if (health.isEmpty() && !properties.health().group().isEmpty()) {
      log.warn(
          "paceline.health.group has no effect without Actuator; add the dependency"
              + " spring-boot-starter-actuator");
    }
  }

  /** Makes all instances critical. A node starts in this state. */
  static void refuse(RegistryTransaction transaction) {
    transaction.putCheck(NODE, NOT_READY);
    transaction.removeCheck(NODE, HEALTH);
  }

  @Override
  public void start() {
    running = true;
    CompletableFuture<Void> firstCatalog = lifecycle.firstCatalog();
    // Reconcile again when the first catalog arrives, because readiness then changes without an
    // event.
    if (!firstCatalog.isDone()) {
      firstCatalog.thenRunAsync(this::reconcile, SharedThreads.EXECUTOR);
    }
    reconcile();
  }

  @Override
  public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
    if (running) {
      reconcile();
    }
  }

  private void reconcile() {
    // Run this outside the lock, so that a hung health indicator cannot delay shutdown.
    Optional<HealthCheck> check = isReady() ? health.map(this::healthCheck) : Optional.empty();
    synchronized (this) {
      if (!running) {
        return;
      }
      if (!isReady()) {
        change(TrafficGate::refuse);
        // A mismatch means that readiness has just changed, so another event will follow.
      } else if (check.isPresent() == health.isPresent()) {
        change(
            transaction -> {
              check.ifPresent(it -> transaction.putCheck(NODE, it));
              transaction.removeCheck(NODE, NOT_READY.id());
            });
      }
    }
  }

  private boolean isReady() {
    return availability
        .map(it -> it.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC)
        .orElse(true);
  }

  /** Creates the check with the current status, rather than waiting for its first scheduled run. */
  private HealthCheck healthCheck(ApplicationHealth endpoint) {
    String group = properties.health().group();
    CheckResult first;
    try {
      first = endpoint.check(group);
    } catch (RuntimeException e) {
      first = CheckResult.critical(e.toString());
    }
    if (first.status() == HealthStatus.CRITICAL) {
      log.warn(
          "the application is ready, but gets no calls until it is healthy: {}", first.output());
    }
    return HealthCheck.callback(() -> endpoint.check(group))
        .id(HEALTH)
        .name("health")
        .interval(properties.health().interval())
        .timeout(HEALTH_TIMEOUT)
        .initialStatus(first.status())
        .build();
  }

  @Override
  public synchronized void stop() {
    running = false;
    // Mark the instances critical too, because a service's last instance still receives calls while
    // draining.
    change(TrafficGate::refuse);
    try {
      Acknowledgements receivers = registry().drainAll().join();
      if (!receivers.equals(Acknowledgements.NONE)) {
        Thread.sleep(properties.drainDelay().toMillis());
      }
    } catch (CompletionException e) {
      log.warn("could not drain the application; stopping it anyway: {}", e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /** Spring 7 must not pause the gate, because the node keeps running and a drain is final. */
  public boolean isPauseable() {
    return false;
  }

  /**
   * Applies a change. Failures, for example after a name conflict, are logged rather than
   * propagated.
   */
  private void change(Consumer<RegistryTransaction> change) {
    try {
      registry()
          .change(
              transaction -> {
                change.accept(transaction);
                return null;
              })
          .thenCompose(
              _ -> PacelineInternals.runtime(lifecycle.paceline()).catalog().source().caughtUp())
          .join();
    } catch (CompletionException e) {
      log.warn("could not publish the application's readiness: {}", e.getMessage());
    }
  }

  private ManagedRegistry registry() {
    return PacelineInternals.runtime(lifecycle.paceline()).registry();
  }
}
