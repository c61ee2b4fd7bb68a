package io.paceline.benchmarks.calls.apps;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistration;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.springframework.context.ApplicationContext;

/** The {@link RepeatedOperations} that need Paceline on the class path. */
final class JavaOperations {
  private static final HealthCheck TTL = HealthCheck.ttl(Duration.ofDays(1)).build();

  private JavaOperations() {}

  /** Registers the application's own instances, and returns the operations by name. */
  static Map<String, Predicate<String>> of(ApplicationContext context, int ownInstances) {
    Paceline paceline = context.getBean(Paceline.class);
    paceline.catalog().ready().join();
    for (int i = 1; i < ownInstances; i++) {
      paceline.register(ServiceInstance.builder("own" + i).port(i).build(), TTL);
    }
    ServiceRegistration checked = paceline.register(instance("checked"), TTL);
    AtomicBoolean passing = new AtomicBoolean();
    return Map.of(
        "lookup",
        service -> !paceline.catalog().lookup(service).isEmpty(),
        "choose",
        service -> paceline.service(service).choose().isPresent(),
        "register",
        service -> {
          paceline.register(instance("passing-by"), TTL).close();
          return true;
        },
        "report",
        service -> {
          passing.set(!passing.get());
          checked.report(passing.get() ? CheckResult.PASSING : CheckResult.warning("slow"));
          return true;
        });
  }

  private static ServiceInstance instance(String service) {
    return ServiceInstance.builder(service).port(80).build();
  }
}
