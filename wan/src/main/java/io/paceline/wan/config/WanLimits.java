package io.paceline.wan.config;

import io.paceline.common.memory.HeapShare;

/** The fixed timing of links, and the limits on everything that a peer can cause to grow. */
public final class WanLimits {
  private static final long SECOND = 1_000_000_000L;

  /**
   * The number of elected gateways in a datacenter. The number of links between two datacenters is
   * its square; with three gateways, their traffic would exceed 1 kB/s.
   */
  public static final int GATEWAYS = 2;

  /** The limit on gateways listed in a message. It is more than a pool elects. */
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

  /** The upper limit for the stale time and for every duration in a message. */
  public static final long AGE_NANOS = 30 * 24 * 3600 * SECOND;

  /** The limit on remote datacenters; further routes are ignored. */
  public static final int DATACENTERS = 64;

  /**
   * The limit on gateways on a route. It also bounds the rounds in which a lost route is withdrawn.
   */
  public static final int HOPS = 6;

  /** The limit on join addresses of a pool. */
  public static final int JOINS = 4 * DATACENTERS;

  /**
   * The number of join addresses whose targets a pool shares. With the longest names, they still
   * fit into a frame.
   */
  public static final int SHARED_JOINS = 100;

  /** The limit on links to other gateways. */
  public static final int GATEWAY_LINKS = 8 * DATACENTERS;

  /** The limit on export patterns of a pool. */
  public static final int EXPORTS = 4_096;

  /** The size limit of one instance with its node. A larger one is not exported. */
  public static final int ENTRY_BYTES = 48 << 10;

  /** Memory for imported instances, topics and subscriptions. One peer gets at most half. */
  public static final long TOPICS_HEAP = HeapShare.WAN_TOPICS.bytesUpTo(256 << 20);

  private WanLimits() {}
}
