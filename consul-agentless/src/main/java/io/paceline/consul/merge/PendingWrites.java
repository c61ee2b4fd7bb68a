package io.paceline.consul.merge;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.common.validation.Names;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks instance changes that are visible in gossip but have not reached Consul, and how long each
 * has been pending. A short delay is normal. A long one means that the owner cannot write to
 * Consul, so Consul's view is stale (rule A2).
 *
 * <p>The caller supplies the time. Not thread-safe.
 */
final class PendingWrites {
  /**
   * How long a write can be pending before it is overdue. This allows for a one-second delay in the
   * blocking query and for a write retry.
   */
  static final Duration USUAL_MAX = Duration.ofSeconds(5);

  private static final String OVERDUE = "a member's change has not reached Consul";

  /**
   * When each write became pending, keyed by service and instance identity. Times are tracked per
   * instance because a busy service may always have some write pending.
   */
  private final Map<String, Map<String, Long>> since = new TreeMap<>(Names.ORDER);

  /**
   * Records which of a service's instances have pending writes.
   *
   * @return the resulting freshness of the service in Consul
   */
  Freshness update(String service, Set<String> identities, long nowNanos) {
    if (identities.isEmpty()) {
      forget(service);
      return Freshness.CURRENT;
    }
    Map<String, Long> pending = since.computeIfAbsent(service, name -> new HashMap<>());
    pending.keySet().retainAll(identities);
    identities.forEach(identity -> pending.putIfAbsent(identity, nowNanos));
    return pending.values().stream()
        .filter(sinceNanos -> nanosLeft(sinceNanos, nowNanos) <= 0)
        .map(sinceNanos -> Cause.NOT_WRITTEN.partial(sinceNanos, OVERDUE))
        .reduce(Freshness.CURRENT, Freshness::and);
  }

  /** Returns the services with pending writes. */
  Set<String> services() {
    return since.keySet();
  }

  /** Returns whether a service has a pending write that is not overdue yet. */
  boolean isInFlight(String service, long nowNanos) {
    return since.getOrDefault(service, Map.of()).values().stream()
        .anyMatch(sinceNanos -> nanosLeft(sinceNanos, nowNanos) > 0);
  }

  void forget(String service) {
    since.remove(service);
  }

  /** Returns the time until the next write becomes overdue. */
  Optional<Duration> untilNextOverdue(long nowNanos) {
    return since.values().stream()
        .flatMap(pending -> pending.values().stream())
        .map(sinceNanos -> nanosLeft(sinceNanos, nowNanos))
        .filter(left -> left > 0)
        .min(Long::compare)
        .map(Duration::ofNanos);
  }

  private static long nanosLeft(long sinceNanos, long nowNanos) {
    return USUAL_MAX.toNanos() - (nowNanos - sinceNanos);
  }
}
