package io.paceline.spring;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Registers services with the application's node. A status other than {@code UP} adds a critical
 * check to the instance, so that clients stop sending it requests. While the context is stopped,
 * the methods throw {@link IllegalStateException}. Thread-safe.
 */
public final class PacelineServiceRegistry implements ServiceRegistry<PacelineRegistration> {
  static final String UP = "UP";
  static final String UNKNOWN = "UNKNOWN";

  /** The status that Eureka scripts use to put an instance back into service. */
  private static final String CANCEL_OVERRIDE = "CANCEL_OVERRIDE";

  private static final String CHECK = "spring:status";

  private final PacelineLifecycle lifecycle;

  PacelineServiceRegistry(PacelineLifecycle lifecycle) {
    this.lifecycle = lifecycle;
  }

  /**
   * Registers the service, and blocks until it appears in the local catalog.
   *
   * @throws IllegalArgumentException if the record is too large; nothing is changed in that case
   */
  @Override
  public void register(PacelineRegistration registration) {
    lifecycle.paceline().register(registration.instance());
  }

  private static void done(CompletableFuture<Void> change) {
    try {
      change.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IllegalArgumentException refused) {
        throw refused;
      }
      throw e;
    }
  }

  @Override
  public void deregister(PacelineRegistration registration) {
    lifecycle.paceline().registry().deregister(registration.getInstanceId()).join();
  }

  /** Does nothing, because the application context owns the node. */
  @Override
  public void close() {}

  /**
   * Sets the status of a service. Does nothing if the service is not registered.
   *
   * @param status {@code UP}, or the reason for taking no traffic, such as {@code OUT_OF_SERVICE}
   */
  @Override
  public void setStatus(PacelineRegistration registration, String status) {
    if (registered(registration).isPresent()) {
      done(
          lifecycle
              .paceline()
              .registry()
              .update(registration.getInstanceId(), old -> withStatus(old, status)));
    }
  }

  private static ServiceInstance withStatus(ServiceInstance instance, String status) {
    List<CheckReport> checks = new ArrayList<>(instance.checks());
    checks.removeIf(check -> check.id().equals(CHECK));
    if (!status.equalsIgnoreCase(UP) && !status.equalsIgnoreCase(CANCEL_OVERRIDE)) {
      checks.add(
          CheckReport.builder(CHECK, HealthStatus.CRITICAL)
              .name("status")
              .notes("set by Spring")
              .output(status)
              .build());
    }
    return instance.toBuilder().checks(checks).build();
  }

  /**
   * Returns the status that was last set, which is initially {@code UP}. Returns {@code UNKNOWN} if
   * the service is not registered.
   */
  @Override
  // Required by Spring's method signature.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  public <T> T getStatus(PacelineRegistration registration) {
    return (T) registered(registration).map(PacelineServiceRegistry::status).orElse(UNKNOWN);
  }

  private Optional<ServiceInstance> registered(PacelineRegistration registration) {
    return lifecycle.paceline().registry().registrations().stream()
        .filter(instance -> instance.id().equals(registration.getInstanceId()))
        .findFirst();
  }

  private static String status(ServiceInstance instance) {
    return instance.checks().stream()
        .filter(check -> check.id().equals(CHECK))
        .findFirst()
        .map(CheckReport::output)
        .orElse(UP);
  }
}
