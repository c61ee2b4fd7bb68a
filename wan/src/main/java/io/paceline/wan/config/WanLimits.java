package io.paceline.wan.config;

/** Timing constants for WAN links, and limits on the resources that a peer can consume. */
public final class WanLimits {
  private static final long SECOND = 1_000_000_000L;

  /**
   * The number of elected gateways per datacenter. The link count between two datacenters is the
   * square of this value, and with three gateways the traffic on those links would exceed 1 kB/s.
   */
  public static final int GATEWAYS = 2;

  /**
   * The maximum number of gateways listed in a message. This is larger than the number elected per
   * pool.
   */
  public static final int LISTED_GATEWAYS = 4;

  /**
   * The minimum interval between the engine's timeout checks (reviews), and therefore the
   * resolution of its timeouts.
   */
  public static final long REVIEW_NANOS = SECOND / 2;

  public static final long HEARTBEAT_NANOS = 2 * SECOND;

  /** The minimum {@linkplain #timeoutNanos timeout}. It applies until a round trip is measured. */
  public static final long TIMEOUT_NANOS = 5 * SECOND;

  /**
   * The hard deadline for completing a link's handshakes and hello exchange, which together take
   * three round trips.
   */
  public static final long OPENING_NANOS = 20 * SECOND;

  /** The default stale time. */
  public static final long STALE_NANOS = 15 * 60 * SECOND;

  /** The upper limit for the stale time and for every duration in a message. */
  public static final long AGE_NANOS = 30 * 24 * 3600 * SECOND;

  /** The maximum number of remote datacenters. */
  public static final int DATACENTERS = 64;

  /**
   * The maximum number of gateways on a route. It also bounds the rounds needed to withdraw a
   * route.
   */
  public static final int HOPS = 6;

  /** The maximum number of join addresses per pool. */
  public static final int JOINS = 4 * DATACENTERS;

  /** The maximum number of links to other gateways. */
  public static final int GATEWAY_LINKS = 8 * DATACENTERS;

  /** The maximum number of export patterns per pool. */
  public static final int EXPORTS = 4_096;

  /** The maximum size of one instance, including its node. A larger instance is not exported. */
  public static final int ENTRY_BYTES = 48 << 10;

  /**
   * The maximum size of a service's name and tags in the service directory. Every member stores a
   * copy of the directory.
   */
  public static final int LISTED_TAGS_BYTES = 16 << 10;

  /** The size at which an update is split into parts. Sending one part takes 33 ms at 1 Mbit/s. */
  public static final int PART_BYTES = 4 << 10;

  private WanLimits() {}

  /**
   * Returns how long a peer may be silent before it times out. This allows for three TCP
   * retransmissions of a segment, which take at least seven round trips because of exponential
   * backoff (RFC 6298 section 5.5).
   */
  public static long timeoutNanos(long roundTripNanos) {
    return TIMEOUT_NANOS + 7 * Math.min(roundTripNanos, TIMEOUT_NANOS);
  }
}
