package io.paceline.catalog.internal.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.common.internal.validation.DisplayText;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each local registration change and check status change at INFO level. */
final class RegistryLogger {
  private static final Logger log = LoggerFactory.getLogger(ServiceRegistry.class);

  private static final int MAX_LABEL_BYTES = 63;

  private RegistryLogger() {}

  /** Logs a change to a service. Nothing is logged if the service is re-registered unchanged. */
  static void onChange(
      String key,
      Optional<DefaultRegisteredService> before,
      Optional<DefaultRegisteredService> now) {
    if (now.isEmpty()) {
      before.ifPresent(_ -> log.info("deregistered {}", subject(key)));
    } else if (before.isEmpty() && !now.get().isNode()) {
      log.info("registered {}", subject(key));
      warnIfNoLabel(now.get().instance().service());
    } else if (before.isPresent() && !before.get().isContinuedBy(now.get())) {
      log.info(
          "registered {} through {}, replacing an instance of {} that was registered through {}",
          subject(key),
          now.get().origin(),
          DisplayText.line(before.get().instance().service()),
          before.get().origin());
      warnIfNoLabel(now.get().instance().service());
    } else {
      ServiceInstance old = before.orElse(DefaultRegisteredService.node()).instance();
      ServiceInstance instance = now.get().instance();
      onlyIn(instance, old).forEach(check -> onCheck(key, check, "began", "registered"));
      onlyIn(old, instance).forEach(check -> onCheck(key, check, "ended", "deregistered"));
      boolean drains = instance.drainingUntil().isPresent();
      if (drains != old.drainingUntil().isPresent()) {
        log.info("{} the drain of {}", drains ? "began" : "ended", subject(key));
      }
    }
  }

  /**
   * Warns if the service name is not a valid DNS label. As in Consul, the name is still accepted.
   */
  private static void warnIfNoLabel(String service) {
    if (service.contains(".") || service.getBytes(UTF_8).length > MAX_LABEL_BYTES) {
      log.warn(
          "DNS cannot find the service {} under its name: use a name without dots, of at most {}"
              + " bytes",
          DisplayText.excerpt(service),
          MAX_LABEL_BYTES);
    }
  }

  private static Stream<CheckReport> onlyIn(ServiceInstance one, ServiceInstance other) {
    return one.checks().stream().filter(check -> other.check(check.id()).isEmpty());
  }

  private static void onCheck(
      String key, CheckReport check, String maintenanceVerb, String checkVerb) {
    if (check.isMaintenance()) {
      log.info("{} maintenance of {}", maintenanceVerb, subject(key));
    } else {
      log.info("{} check {} of {}", checkVerb, DisplayText.excerpt(check.id()), subject(key));
    }
  }

  static void onAllDrained(Acknowledgements outcome) {
    if (!outcome.isComplete()) {
      log.warn("drained all services, but calls may still arrive: {}", outcome);
    } else if (outcome.received() > 0) {
      log.info("drained all services: {}", outcome);
    }
  }

  static void onStatus(String key, CheckReport result) {
    String output = result.output().strip().replaceAll("\\s+", " ");
    String reason = output.isEmpty() ? "" : ": " + DisplayText.excerpt(output);
    log.info(
        "check {} of {} is now {}{}",
        DisplayText.excerpt(result.id()),
        subject(key),
        result.status().text(),
        reason);
  }

  static void onCriticalForTooLong(DefaultRegisteredService service, HealthCheck check) {
    log.warn(
        "removed {} until {}: its {} was critical for too long",
        subject(service.key()),
        service.origin().kind() == Origin.Kind.FILE
            ? "'paceline reload' registers it again"
            : "it is registered again",
        check);
  }

  private static String subject(String key) {
    return key.equals(RegisteredService.NODE) ? "the node" : "service " + DisplayText.line(key);
  }
}
