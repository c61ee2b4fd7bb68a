package io.paceline.faults.check;

/**
 * The numbers of docs/explanation/guarantees.md, which explains each. They hold for the profile
 * lan.
 */
public final class Bounds {
  /** Until a member has declared a silent peer dead, or has noticed that it is cut off itself. */
  static final long DETECTION_MILLIS = 15_000;

  /** A member that pauses for less than this refutes a suspicion before it is declared dead. */
  static final long HARMLESS_PAUSE_MILLIS = 3_000;

  /** Until the peers of an embedded member have hidden its instances, on a busy machine. */
  static final long CRASH_MILLIS = 1_000;

  /**
   * The crash bound on simulated links that are too slow for {@link #CRASH_MILLIS}. The closed
   * connection and the watcher's report each travel for half a round trip, and the watcher and the
   * receiver each check for three.
   */
  static final long CRASH_ROUND_TRIPS = 7;

  /** Until a member and its peers see each other as alive again after an outage. */
  static final long REJOIN_MILLIS = 10_000;

  /** How long a starting member may repeat the denial of a peer that took a cut for a crash. */
  static final long COPIED_DENIAL_MILLIS = 2_000;

  /** Until a silent link between datacenters counts as down. */
  static final long LINK_SILENCE_MILLIS = 5_000;

  /** Until every member shows what an owner knows, or marks its answer as stale. */
  static final long SPREAD_MILLIS = DETECTION_MILLIS + LINK_SILENCE_MILLIS;

  /** Until the owner's own answers show what it knows. */
  static final long OWNER_MILLIS = 2_000;

  /** Until the members that read Consul have a new instance that one of them has written there. */
  static final long CONSUL_WRITE_MILLIS = 5_000;

  /** Until Consul has ended the session of a dead member, and its readers know that. */
  static final long SESSION_END_MILLIS = 60_000;

  /** Until a member has noticed that its host has a new address. */
  static final long NEW_ADDRESS_MILLIS = 10_000;

  /**
   * Until Consul's servers accept the new address of a member of their LAN pool. They require that
   * it has been dead at its old address for 30 s (memberlist's {@code DeadNodeReclaimTime}).
   */
  static final long NAME_RECLAIM_MILLIS = DETECTION_MILLIS + 30_000;

  /** Until an instance is shown everywhere, after its registration or an outage of its owner. */
  static final long VISIBLE_MILLIS = 30_000;

  /** Until all views are equal after the last fault. */
  static final long CONVERGENCE_MILLIS = 60_000;

  /** Until an answer is current and complete, after the last outage on which it depends. */
  public static final long RECOVERY_MILLIS = 30_000;

  /** The {@code --restart-grace} of the agents that have one. */
  public static final long RESTART_GRACE_MILLIS = 25_000;

  /** What classes that are loaded late, caches and tombstones may add to the heap. */
  static final long HEAP_GROWTH_KIB = 4 * 1024;

  /** What pools may keep in idle threads. */
  static final long THREADS_GROWTH = 12;

  /** What pools may keep in idle connections. */
  static final long DESCRIPTORS_GROWTH = 24;

  private Bounds() {}
}
