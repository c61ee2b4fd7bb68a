package io.paceline.catalog.snapshot;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The "local first, then nearest" failover policy shared by lookups, choosers, DNS and HTTP.
 * Instances are ranked from best to worst as passing, warning, stale or draining. The policy picks
 * the first datacenter that has an instance of the best available rank. All methods are pure
 * functions.
 */
public final class Failover {
  /** A filter that accepts every instance. */
  public static final Predicate<ServiceEntry> ANY = entry -> true;

  /** Whether a service may fail over to other datacenters. */
  public enum Permission {
    /** Failover is allowed. */
    ALLOWED,
    /** Failover is denied because the local source restricts the service to local instances. */
    DENIED,
    /**
     * Failover is not allowed until it is known whether the service is restricted to local
     * instances.
     */
    UNKNOWN
  }

  /** How suitable an instance is for new requests, from best to worst. */
  private enum Grade {
    PASSING,
    WARNING,
    /**
     * The link to the instance's datacenter is down, so the instance may also be unreachable for
     * clients.
     */
    STALE,
    DRAINING,
    UNUSABLE;

    static Grade of(ServiceEntry entry) {
      HealthStatus health = entry.instance().health();
      if (health == HealthStatus.CRITICAL) {
        return UNUSABLE;
      }
      if (entry.instance().drainingUntil().isPresent()) {
        return DRAINING;
      }
      if (entry.isStale()) {
        return STALE;
      }
      return health == HealthStatus.PASSING ? PASSING : WARNING;
    }
  }

  private Failover() {}

  /**
   * Returns the service's view from the datacenter that should receive its traffic. If no
   * datacenter has a usable instance, returns the local view with {@linkplain
   * CatalogSnapshot#freshness(String) the combined freshness of all datacenters}.
   *
   * @param filter selects the instances to consider when choosing the datacenter. The returned view
   *     is not filtered
   */
  public static ServiceView preferred(
      CatalogSnapshot snapshot, String service, Predicate<? super ServiceEntry> filter) {
    ServiceView local = snapshot.service(service);
    RemoteDatacenter target =
        target(local.entries(), snapshot.failoverOrder(service), service, filter);
    if (target != null) {
      return target.catalog().service(service);
    }
    Freshness all = snapshot.freshness(service);
    return all.isCurrent() || hasUsable(local.entries(), filter) ? local : local.withFreshness(all);
  }

  /**
   * Returns the datacenter to fail over to, or null if the service's traffic should stay local.
   *
   * @param remotes the service's {@link CatalogSnapshot#failoverOrder}
   * @param filter selects the instances to consider in each datacenter
   */
  public static @Nullable RemoteDatacenter target(
      List<ServiceEntry> local,
      List<RemoteDatacenter> remotes,
      String service,
      Predicate<? super ServiceEntry> filter) {
    if (remotes.isEmpty()) {
      return null;
    }
    RemoteDatacenter target = null;
    Grade best = best(local, filter);
    for (int i = 0; i < remotes.size() && best != Grade.PASSING; i++) {
      RemoteDatacenter remote = remotes.get(i);
      Grade grade =
          remote.allowsFailover()
              ? best(remote.catalog().service(service).entries(), filter)
              : Grade.UNUSABLE;
      if (grade.compareTo(best) < 0) {
        best = grade;
        target = remote;
      }
    }
    return target;
  }

  /**
   * Returns whether a local instance is healthy enough to rule out failover. If so, a query need
   * not wait for data from other datacenters.
   */
  public static boolean staysLocal(List<ServiceEntry> local) {
    return best(local, ANY) == Grade.PASSING;
  }

  /** Returns whether any non-critical instance matches the filter. */
  private static boolean hasUsable(
      List<ServiceEntry> entries, Predicate<? super ServiceEntry> filter) {
    return best(entries, filter) != Grade.UNUSABLE;
  }

  private static Grade best(List<ServiceEntry> entries, Predicate<? super ServiceEntry> filter) {
    Grade best = Grade.UNUSABLE;
    for (int i = 0; i < entries.size() && best != Grade.PASSING; i++) {
      Grade grade = Grade.of(entries.get(i));
      if (grade.compareTo(best) < 0 && filter.test(entries.get(i))) {
        best = grade;
      }
    }
    return best;
  }
}
