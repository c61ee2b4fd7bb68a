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
 * The "local first, then nearest" failover policy shared by lookups, choosers, DNS and HTTP. It
 * picks the first datacenter that has an instance of the best available grade: passing, warning,
 * stale, draining. All methods are pure functions.
 */
public final class Failover {
  /** A filter that accepts every instance. */
  public static final Predicate<ServiceEntry> ANY = entry -> true;

  /** Whether a service may fail over to other datacenters. */
  public enum Permission {
    /** Failover is allowed. */
    ALLOWED,
    /**
     * Failover is denied, because the local source protects the service against instances from
     * elsewhere.
     */
    DENIED,
    /** Failover is not allowed yet, because it is unknown whether the service is protected. */
    UNKNOWN
  }

  /** How suitable an instance is for new requests, from best to worst. */
  private enum Grade {
    PASSING,
    WARNING,
    /**
     * The link to the instance's datacenter is down, so clients may be unable to reach the instance
     * either.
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
   * Returns the view of a service in the datacenter that should get its traffic. If no datacenter
   * has a usable instance, the result is the local view with {@linkplain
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
   * Returns the datacenter that should get the traffic of a service, or null if that is the local
   * datacenter.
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
   * Returns whether the local instances rule out failover, so that a query need not wait for an
   * import.
   */
  public static boolean staysLocal(List<ServiceEntry> local) {
    return best(local, ANY) == Grade.PASSING;
  }

  /** Returns whether at least one instance that passes the filter is not critical. */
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
