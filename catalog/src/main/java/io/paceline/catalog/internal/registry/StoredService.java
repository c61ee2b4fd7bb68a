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
 *     expired after a restart
 */
public record StoredService(
    String key,
    Origin origin,
    ServiceInstance instance,
    List<HealthCheck> checks,
    Map<String, CheckTimes> times,
    Optional<ServiceToken> token)
    implements RegisteredService {
  private static final String NOT_CHECKED = "not checked since the restart";
  private static final Set<String> LOCAL_TYPES =
      Set.of("ttl", "http", "tcp", "udp", "grpc", "h2ping", "alias", "callback", "script");

  /** Makes defensive copies of the collections. */
  public StoredService {
    checks = List.copyOf(checks);
    times = Map.copyOf(times);
  }

  /**
   * Returns a copy adjusted for the time the process was down. A check becomes critical if its
   * result has expired or its definition could not be persisted. Checks that run outside this
   * registry are unchanged.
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
      if (check.isPresent()) {
        CheckTimes aged =
            times.getOrDefault(result.id(), new CheckTimes(nowMillis, 0, 0)).at(nowMillis);
        if (aged.validMillis() <= 0 && result.status() != HealthStatus.CRITICAL) {
          // An expired TTL check counts as critical from the moment it expired. Other checks count
          // only from now, since they could not run while the process was down.
          boolean ttl = check.get().isTtl();
          now.putCheckReport(
              critical(result, ttl ? RunningCheck.ttlExpired(result.output()) : NOT_CHECKED));
          aged =
              new CheckTimes(nowMillis, 0, ttl ? Math.max(0, -aged.validMillis() - lagMillis) : 0);
        }
        later.put(result.id(), aged);
      } else if (LOCAL_TYPES.contains(result.type()) && instance.externalNode().isEmpty()) {
        now.putCheckReport(critical(result, NOT_CHECKED));
      }
    }
    return new StoredService(key, origin, now.build(), checks, later, token);
  }

  private static CheckReport critical(CheckReport result, String output) {
    return result.toBuilder().status(HealthStatus.CRITICAL).output(output).build();
  }
}
