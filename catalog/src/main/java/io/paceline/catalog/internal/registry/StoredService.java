package io.paceline.catalog.internal.registry;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.registry.HealthCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A service as persisted in the data directory.
 *
 * @param times the timers, keyed by check ID. If a check has no timers, its result is treated as
 *     expired after a restart. They may include a {@link StoredDrain}
 */
public record StoredService(
    String key,
    Origin origin,
    ServiceInstance instance,
    List<HealthCheck> checks,
    Map<String, CheckTimes> times,
    Optional<ServiceToken> token)
    implements RegisteredService {
  static final String NOT_CHECKED = "not checked since the restart";
  private static final Set<String> LOCAL_TYPES =
      Set.of("ttl", "http", "tcp", "udp", "grpc", "h2ping", "alias", "callback");

  /** Makes defensive copies of the collections. */
  public StoredService {
    checks = List.copyOf(checks);
    times = Map.copyOf(times);
  }

  /**
   * Returns a copy adjusted for the time the process was down. A check becomes critical if its
   * result has expired or its definition could not be persisted, except that a script check waits
   * for its file to be read. Checks that run outside this registry are unchanged.
   *
   * @param lagMillis how long a renewal may have waited to be stored. It must not count toward the
   *     deregistration of a critical service
   */
  StoredService at(long nowMillis, long lagMillis) {
    InstanceBuilder now = InstanceBuilder.from(instance);
    Map<String, CheckTimes> later = new HashMap<>();
    for (CheckReport result : instance.checks()) {
      Optional<HealthCheck> check =
          checks.stream().filter(each -> each.id().equals(result.id())).findFirst();
      if (check.isPresent() || isOfScript(instance, result)) {
        CheckTimes aged =
            times.getOrDefault(result.id(), new CheckTimes(nowMillis, 0, 0)).at(nowMillis);
        if (aged.validMillis() <= 0 && result.status() != HealthStatus.CRITICAL) {
          // An expired TTL check counts as critical from the moment it expired. Other checks count
          // only from now, since they could not run while the process was down.
          boolean ttl = check.filter(HealthCheck::isTtl).isPresent();
          now.putCheckReport(
              ttl
                  ? critical(result, RunningCheck.ttlExpired(result.output()))
                  : notChecked(result));
          aged =
              new CheckTimes(nowMillis, 0, ttl ? Math.max(0, -aged.validMillis() - lagMillis) : 0);
        }
        later.put(result.id(), aged);
      } else if (LOCAL_TYPES.contains(result.type()) && instance.externalNode().isEmpty()) {
        now.putCheckReport(notChecked(result));
      }
    }
    return new StoredService(key, origin, now.build(), checks, later, token);
  }

  static boolean isOfScript(ServiceInstance instance, CheckReport result) {
    return result.type().equals("script") && instance.externalNode().isEmpty();
  }

  /** Returns the result that replaces one that has expired before its check could run again. */
  static CheckReport notChecked(CheckReport result) {
    return critical(result, NOT_CHECKED);
  }

  private static CheckReport critical(CheckReport result, String output) {
    return result.toBuilder().status(HealthStatus.CRITICAL).output(output).build();
  }
}
