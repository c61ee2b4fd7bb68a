package io.paceline.wan.engine;

import io.paceline.catalog.RemoteDatacenter;
import io.paceline.common.validation.Names;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * The settings that a member inherits from its gateway unless the member overrides them.
 *
 * @param order the datacenters to fail over to; if empty, all datacenters are used, ordered by
 *     round-trip time
 */
record FailoverPolicy(long staleNanos, List<String> order) {
  static final FailoverPolicy DEFAULT = new FailoverPolicy(WanLimits.STALE_NANOS, List.of());

  FailoverPolicy overriddenBy(WanConfig config) {
    return new FailoverPolicy(
        config.staleTime().map(Duration::toNanos).orElse(staleNanos),
        config.failoverOrder().isEmpty()
            ? order
            : config.failoverOrder().stream().map(Names::lowerCase).toList());
  }

  /** Returns whether data that went stale at the given time expires before the next review. */
  boolean hasExpired(EngineClock clock, long sinceNanos) {
    return clock.hasPassed(sinceNanos, staleNanos - WanLimits.REVIEW_NANOS);
  }

  boolean allows(String datacenter) {
    return order.isEmpty() || order.contains(datacenter);
  }

  Comparator<RemoteDatacenter> comparator() {
    return Comparator.comparing((RemoteDatacenter each) -> each.freshness().state())
        .thenComparingInt(this::rank)
        .thenComparing(RemoteDatacenter::roundTrip)
        .thenComparing(RemoteDatacenter::name);
  }

  private int rank(RemoteDatacenter datacenter) {
    int index = order.indexOf(datacenter.name());
    return index < 0 ? order.size() : index;
  }
}
