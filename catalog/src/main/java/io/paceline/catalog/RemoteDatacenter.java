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
   * and any unhealthy instances. A service that the datacenter may have is unknown until it is
   * imported. The lists of services and nodes are unknown unless all services are imported.
   */
  CatalogSnapshot catalog();

  /**
   * Returns the freshness of the datacenter, which is current while its changes arrive. An
   * unreachable datacenter is stale. After the stale time it is unknown, and its catalog has no
   * instances.
   */
  Freshness freshness();

  /**
   * Returns whether the datacenter exported a service at the last contact, or true if that is not
   * known. If the datacenter is unreachable, only such services are reported as unknown by {@link
   * CatalogSnapshot#freshness(String)}.
   */
  boolean mayHave(String service);

  /**
   * Returns the services that the datacenter exports to the local datacenter, ordered by name, each
   * with the sorted tags of its exported instances. Every member has this list without importing
   * anything.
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

  /** Returns the measured round trip between the gateways, summed over the path. */
  Duration roundTrip();

  /** Returns the number of alive members in the datacenter. */
  int members();

  /** Returns the names of the datacenter's gateways. */
  List<String> gateways();

  /**
   * Returns the datacenters on the path to this one, the nearest first. The list is empty if the
   * link is direct.
   */
  List<String> via();
}
