package io.paceline.catalog;

import java.time.Duration;
import java.util.List;

/** A linked datacenter at one moment, as the local member sees it. Immutable. */
public interface RemoteDatacenter {
  /** Its name, in lower case. */
  String name();

  /** The services that the local member imports from it, in any health, and their nodes. */
  CatalogSnapshot catalog();

  /** Whether its changes do not arrive, so that the catalog is the last known state. */
  boolean isStale();

  /** The measured round trip between the gateways, summed over the path. */
  Duration roundTrip();

  /** The number of its alive members. */
  int members();

  /** The names of its gateways. */
  List<String> gateways();

  /** The datacenters in between, the nearest first; empty if the link is direct. */
  List<String> via();
}
