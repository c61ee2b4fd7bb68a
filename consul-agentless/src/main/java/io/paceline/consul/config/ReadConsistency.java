package io.paceline.consul.config;

/** Consul's consistency modes for reads. */
public enum ReadConsistency {
  /** Answered by the leader, from its lease: an error while there is no leader. */
  DEFAULT,
  /** Answered by whichever server is asked, even without a leader. */
  STALE,
  /** Answered by the leader after it asked a quorum: one more round trip. */
  CONSISTENT
}
