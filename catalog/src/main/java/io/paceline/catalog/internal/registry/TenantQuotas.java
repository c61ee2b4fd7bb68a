package io.paceline.catalog.internal.registry;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.footprint.HeapSize;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.memory.FairBudget;
import io.paceline.common.internal.memory.HeapShare;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a client with limited permissions from exhausting the registry's memory.
 *
 * <p>Each record is charged to its tenant: the token that registered it. As in {@link FairBudget},
 * a tenant's usage may not exceed the remaining free memory. Memory for check output and
 * maintenance mode is reserved up front, so those updates succeed no matter how much other tenants
 * register later. Confined to the timer thread.
 */
final class TenantQuotas {
  /**
   * The total memory available to tenants. The budget is halved because the registry and the log
   * each keep a copy of every record. Peers accept up to 16 MiB per member.
   */
  static final long MAX_BYTES = HeapShare.REGISTRATIONS.bytesUpTo(32 << 20) / 2;

  private static final int OUTPUT_BYTES = 2 * CheckReport.MAX_OUTPUT_BYTES;

  /**
   * The memory reserved for maintenance mode, enough for a reason of about 300 characters. Anything
   * beyond that adds to the tenant's usage.
   */
  private static final int MAINTENANCE_BYTES = 1_536;

  private record Tenant(Origin.Kind kind, String name, Optional<ServiceToken> consulToken) {
    /** Returns the tenant that a service is charged to. */
    static Tenant of(DefaultRegisteredService service) {
      Origin origin = service.origin();
      String name = origin.name();
      // Clients without a Paceline token are distinguished by their Consul token.
      return new Tenant(origin.kind(), name, name.isEmpty() ? service.token() : Optional.empty());
    }
  }

  /** What services are charged to their tenant, and what they take from the others. */
  private record Usage(long charge, long size) {
    static final Usage NONE = new Usage(0, 0);

    Usage plus(Usage other) {
      return new Usage(charge + other.charge, size + other.size);
    }
  }

  // The sums over the table that was last checked.
  private ServiceTable counted = ServiceTable.EMPTY;
  private final Map<Tenant, Usage> byTenant = new HashMap<>();
  private long totalSize;

  /**
   * Verifies that the changes do not push any tenant over its share. Tenants are checked only if
   * their usage grows.
   *
   * @throws IllegalArgumentException if a tenant exceeds its share
   */
  void require(ServiceTable before, ServiceTable after) {
    count(before);
    Map<Tenant, Long> growth = count(after);
    growth.forEach(
        (tenant, bytes) -> {
          if (bytes > 0) {
            requireShare(byTenant.getOrDefault(tenant, Usage.NONE));
          }
        });
  }

  /** Moves the sums to another version of the table, and returns how the charges have grown. */
  private Map<Tenant, Long> count(ServiceTable table) {
    Map<Tenant, Long> growth = new HashMap<>();
    for (String key : counted.differingKeys(table)) {
      add(counted.get(key), -1, growth);
      add(table.get(key), 1, growth);
    }
    counted = table;
    return growth;
  }

  private void add(@Nullable DefaultRegisteredService service, int sign, Map<Tenant, Long> growth) {
    if (service != null) {
      Tenant tenant = Tenant.of(service);
      Usage usage = new Usage(sign * charge(service), sign * size(service.instance()));
      growth.merge(tenant, usage.charge, Long::sum);
      byTenant.merge(tenant, usage, Usage::plus);
      byTenant.remove(tenant, Usage.NONE);
      totalSize += usage.size;
    }
  }

  private void requireShare(Usage tenant) {
    long share = FairBudget.room(0, totalSize - tenant.size, MAX_BYTES);
    if (tenant.charge > share) {
      throw new IllegalArgumentException(
          ("the services of this client would take %s bytes of memory, but its share of the"
                  + " agent's memory is %s; deregister those that it no longer needs")
              .formatted(tenant.charge, share));
    }
  }

  /** Returns a record's size, including the reserve for check outputs and maintenance mode. */
  private static long charge(DefaultRegisteredService service) {
    ServiceInstance instance = service.instance();
    ServiceInstance regular = service.withoutMaintenance().instance();
    List<CheckReport> silent =
        regular.checks().stream().map(check -> check.toBuilder().output("").build()).toList();
    long plain = size(InstanceBuilder.from(regular).checkReports(silent).build());
    long maintenance = size(instance) - size(regular);
    long definitions =
        service.checks().stream()
            .mapToLong(check -> DefaultRegisteredService.chars(check.definition().orElse(Map.of())))
            .sum();
    return plain
        + (long) OUTPUT_BYTES * silent.size()
        + Math.max(MAINTENANCE_BYTES, maintenance)
        + definitions;
  }

  /**
   * Estimates an instance's heap size in the log, which keeps both an encoded and a decoded copy.
   */
  private static long size(ServiceInstance instance) {
    return 2 * HeapSize.of(instance);
  }
}
