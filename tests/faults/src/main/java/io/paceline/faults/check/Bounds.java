package io.paceline.faults.check;

/**
 * The bounds from docs/specification.md. They apply to the {@code lan} profile, also with faster
 * probes.
 */
public final class Bounds {
  /** The time to declare an unreachable peer dead. */
  static final long DETECTION_MILLIS = 15_000;

  /**
   * The threshold below which a pause is harmless, because the member can refute the suspicion
   * before it is declared dead.
   */
  static final long HARMLESS_PAUSE_MILLIS = 3_000;

  /** The time for peers to hide the instances of a crashed embedded member, on a busy machine. */
  static final long CRASH_MILLIS = 1_000;

  /**
   * The crash detection bound in round trips, for simulated links that are too slow for {@link
   * #CRASH_MILLIS}. It takes half a round trip for the watcher to see the connection close, three
   * to verify the crash, half to report it, and three for the receiving peer to verify it too.
   */
  static final long CRASH_ROUND_TRIPS = 7;

  /** The time for a member and its peers to see each other as alive again after an outage. */
  static final long REJOIN_MILLIS = 10_000;

  /** How long a service is unknown rather than absent after its only owner has gone silent. */
  static final long SILENCE_MILLIS = 60_000;

  /** How long a starting member that finds no peer gives no negative answer. */
  static final long ALONE_MILLIS = 25_000;

  /** Replaces {@link #SPREAD_MILLIS} for a member that is cut off from many peers. */
  static final long CUT_OFF_MILLIS = 90_000;

  /** The longest grace period that a slow member gives its silent peers (rule M5). */
  static final long LATE_GRACE_MILLIS = 40_000;

  /** The grace period as a multiple of the time for which the member was slow. */
  static final int LATE_GRACE_FACTOR = 4;

  /** The time for every member to reflect an owner's change, or to mark its answer as stale. */
  static final long SPREAD_MILLIS = 20_000;

  /** The time for gossip to spread a change between two members that have had no outage. */
  static final long GOSSIP_MILLIS = 8_000;

  /** The time for a change to appear in the owner's own answers. */
  static final long OWNER_MILLIS = 2_000;

  /** The time for Consul to expire a dead member's session, and for its readers to notice. */
  static final long SESSION_END_MILLIS = 60_000;

  /** The time for the owners to register again after Consul has lost its data. */
  static final long RESYNC_MILLIS = 45_000;

  /** The time for a member to notice that its host has a new address. */
  static final long NEW_ADDRESS_MILLIS = 10_000;

  /** The time for an instance to appear everywhere after it registers or its owner recovers. */
  static final long VISIBLE_MILLIS = 30_000;

  /**
   * The time for all views to converge after the last fault. It is the bound for Consul's catalog.
   * Members need their 90 s only if a peer never returns, and here all of them do.
   */
  static final long CONVERGENCE_MILLIS = 60_000;

  /** The time for an answer to become current and complete after the last relevant outage. */
  public static final long RECOVERY_MILLIS = 30_000;

  /** The {@code --restart-grace} value for agents that use the option. */
  public static final long RESTART_GRACE_MILLIS = 25_000;

  /** The allowed heap growth, which covers lazily loaded classes, caches and tombstones. */
  static final long HEAP_GROWTH_KIB = 4 * 1024;

  /** The allowed number of extra threads, which covers idle pool threads. */
  static final long THREADS_GROWTH = 12;

  /** The allowed number of extra file descriptors, which covers idle pooled connections. */
  static final long DESCRIPTORS_GROWTH = 24;

  /** The time for a member's traffic to return to its idle level after a fault. */
  public static final long WORK_MILLIS = 60_000;

  /** The length of one measurement of a member's traffic. */
  public static final long WORK_PERIOD_MILLIS = 10_000;

  /** The factor by which traffic may exceed its idle level, before the following are added. */
  static final int WORK_FACTOR = 2;

  // Per second. They cover what happens too rarely to show in the idle level, such as a push/pull.
  static final double PACKETS_GROWTH = 5;
  static final double CONNECTIONS_GROWTH = 0.5;
  static final double REQUESTS_GROWTH = 2;

  private Bounds() {}
}
