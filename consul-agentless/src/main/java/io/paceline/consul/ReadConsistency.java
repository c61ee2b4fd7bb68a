package io.paceline.consul;

/** Consul's consistency modes for reads. */
public enum ReadConsistency {
  /** The leader responds, relying on its lease. A read fails while there is no leader. */
  DEFAULT,
  /** Any server responds, even while there is no leader. */
  STALE,
  /** The leader responds after confirming its leadership with a quorum, which adds a round trip. */
  CONSISTENT
}
