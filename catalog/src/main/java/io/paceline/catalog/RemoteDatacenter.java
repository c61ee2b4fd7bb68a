package io.paceline.catalog;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An immutable snapshot of a linked datacenter, as the local member sees it. */
public interface RemoteDatacenter {
  /** Returns the datacenter's name, in lower case. */
  String name();

  /**
   * Returns the services that the local member imports from this datacenter, including their nodes
   * and any unhealthy instances. If the datacenter might offer a service, that service is reported
   * as unknown until it is imported. The service and node lists are unknown unless all services are
   * imported.
   */
  CatalogSnapshot catalog();

  /**
   * Returns the datacenter's freshness. It is current while updates are being received, and stale
   * while the datacenter is unreachable. Once the stale time has elapsed, it becomes unknown and
   * the datacenter's instances are dropped.
   */
  Freshness freshness();

  /**
   * Returns false only if the datacenter is known not to have exported the service as of the last
   * contact. While the datacenter is unreachable, {@link CatalogSnapshot#freshness(String)} reports
   * a service as unknown only if this method returns true.
   */
  boolean mayHave(String service);

  /**
   * Returns the services exported to the local datacenter, ordered by name. Each name maps to the
   * sorted tags of the service's exported instances. The directory is available on every member,
   * even if no services are imported.
   */
  Map<String, List<String>> directory();

  /** Returns the freshness of {@link #directory}. Unless it is current, services may be missing. */
  Freshness directoryFreshness();

  /**
   * Returns whether lookups may fail over to this datacenter. Failover is not allowed if a failover
   * order is configured and does not list this datacenter. The datacenter can still be queried by
   * name.
   */
  boolean allowsFailover();

  /** Returns the measured round-trip time between gateways, summed over all hops. */
  Duration roundTrip();

  /** Returns the number of alive members in the datacenter. */
  int members();

  /** Returns the names of the datacenter's gateways. */
  List<String> gateways();

  /**
   * Returns the intermediate datacenters on the path to this one, nearest first. The list is empty
   * if the link is direct.
   */
  List<String> via();
}
