package io.paceline.catalog.selection;

/** Defines which instances are near. They receive all traffic while enough of them are eligible. */
public enum Locality {
  /** All instances. */
  ANYWHERE,
  /** Instances in the caller's zone, or all instances if that zone is unknown. */
  SAME_ZONE,
  /** Instances whose estimated round trip is within the policy's tolerance of the shortest. */
  SHORTEST_ROUND_TRIP
}
