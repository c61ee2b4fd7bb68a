package io.paceline.gossip.wan.limits;

import io.paceline.memory.HeapShare;

/** The fixed times of the links, and the limits on all that a peer can make grow. */
public final class WanLimits {
  private static final long SECOND = 1_000_000_000L;

  /** Two datacenters have the square of this in links. With three, they would exceed 1 kB/s. */
  public static final int GATEWAYS = 2;

  /** Gateways in a list of a message; more than a pool elects. */
  public static final int LISTED_GATEWAYS = 4;

  /** The resolution of timeouts and of the stale time. */
  public static final long TICK_NANOS = SECOND / 2;

  public static final long HEARTBEAT_NANOS = 2 * SECOND;

  /** A link that is silent for this long is closed. */
  public static final long TIMEOUT_NANOS = 5 * SECOND;

  /** The default stale time. */
  public static final long STALE_NANOS = 15 * 60 * SECOND;

  /**
   * How long a gateway waits for its join addresses, and a member for a directory to which it has
   * no route. Then each goes by what it has stored (rule F6). It covers two attempts to link.
   */
  public static final long LINK_WAIT_NANOS = 2 * TIMEOUT_NANOS;

  /** Every duration in a message, and the stale time. */
  public static final long AGE_NANOS = 30 * 24 * 3600 * SECOND;

  /** Remote datacenters; further routes are ignored. */
  public static final int DATACENTERS = 64;

  /** Gateways on a route. It also bounds the rounds in which a lost route is withdrawn. */
  public static final int HOPS = 6;

  /** Join addresses of a pool. */
  public static final int JOINS = 4 * DATACENTERS;

  /** Links to other gateways. */
  public static final int GATEWAY_LINKS = 8 * DATACENTERS;

  /** Export patterns of a pool. */
  public static final int EXPORTS = 4_096;

  /** One instance with its node. A larger one is not exported. */
  public static final int ENTRY_BYTES = 48 << 10;

  /** Memory for imported instances, topics and subscriptions. One peer gets at most half. */
  public static final long TOPICS_HEAP = HeapShare.WAN_TOPICS.bytesUpTo(256 << 20);

  private WanLimits() {}
}
