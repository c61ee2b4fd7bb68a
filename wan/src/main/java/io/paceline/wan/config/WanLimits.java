package io.paceline.wan.config;

/** The fixed timing of links, and the limits on everything that a peer can cause to grow. */
public final class WanLimits {
  private static final long SECOND = 1_000_000_000L;

  /**
   * The number of elected gateways in a datacenter. The number of links between two datacenters is
   * the square of this number; with three gateways, the traffic on those links would exceed 1 kB/s.
   */
  public static final int GATEWAYS = 2;

  /** The maximum number of gateways listed in a message, which is more than a pool elects. */
  public static final int LISTED_GATEWAYS = 4;

  /**
   * The minimum interval between engine reviews, which is also the resolution of the engine's
   * timeouts.
   */
  public static final long REVIEW_NANOS = SECOND / 2;

  public static final long HEARTBEAT_NANOS = 2 * SECOND;

  /** The minimum {@linkplain #timeoutNanos timeout}. It applies until a round trip is measured. */
  public static final long TIMEOUT_NANOS = 5 * SECOND;

  /** The hard deadline for a link's handshakes and hellos, which take three round trips. */
  public static final long OPENING_NANOS = 20 * SECOND;

  /** The default stale time. */
  public static final long STALE_NANOS = 15 * 60 * SECOND;

  /** The upper limit for the stale time and for every duration in a message. */
  public static final long AGE_NANOS = 30 * 24 * 3600 * SECOND;

  /** The limit on remote datacenters. */
  public static final int DATACENTERS = 64;

  /**
   * The maximum number of gateways on a route. It also bounds the rounds needed to withdraw a
   * route.
   */
  public static final int HOPS = 6;

  /** The maximum number of join addresses per pool. */
  public static final int JOINS = 4 * DATACENTERS;

  /** The limit on links to other gateways. */
  public static final int GATEWAY_LINKS = 8 * DATACENTERS;

  /** The maximum number of export patterns per pool. */
  public static final int EXPORTS = 4_096;

  /** The maximum size of one instance, including its node. A larger instance is not exported. */
  public static final int ENTRY_BYTES = 48 << 10;

  /** The size limit of a service's name and tags in a directory, which every member keeps. */
  public static final int LISTED_TAGS_BYTES = 16 << 10;

  /** The size at which an update is split into parts. One part takes 33 ms at 1 Mbit/s. */
  public static final int PART_BYTES = 4 << 10;

  private WanLimits() {}

  /**
   * Returns how long a peer may be silent. TCP needs at least seven round trips to retransmit a
   * segment three times, because it doubles its timeout each time (RFC 6298 section 5.5).
   */
  public static long timeoutNanos(long roundTripNanos) {
    return TIMEOUT_NANOS + 7 * Math.min(roundTripNanos, TIMEOUT_NANOS);
  }
}
