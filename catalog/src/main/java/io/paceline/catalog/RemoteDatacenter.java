package io.paceline.catalog;

import java.time.Duration;
import java.util.List;

/** A linked datacenter at one moment, as the local member sees it. Immutable. */
public interface RemoteDatacenter {
  /** Its name, in lower case. */
  String name();

  /**
   * The services that the local member imports from it, in any health, and their nodes. A service
   * that it may have is unknown until it is imported. The lists are unknown unless all are.
   */
  CatalogSnapshot catalog();

  /**
   * Whether its changes arrive. A datacenter that is cut off is stale. After the stale time it is
   * unknown, and its catalog has no instances.
   */
  Freshness freshness();

  /**
   * Whether it exported a service at the last contact; true if that is not known. A datacenter that
   * is cut off makes only these names unknown in {@link CatalogSnapshot#freshness(String)}.
   */
  boolean mayHave(String service);

  /**
   * Whether lookups may fail over to it: false if a failover order is configured and does not list
   * it. It can still be read by its name.
   */
  boolean allowsFailover();

  /** The measured round trip between the gateways, summed over the path. */
  Duration roundTrip();

  /** The number of its alive members. */
  int members();

  /** The names of its gateways. */
  List<String> gateways();

  /** The datacenters in between, the nearest first; empty if the link is direct. */
  List<String> via();
}
