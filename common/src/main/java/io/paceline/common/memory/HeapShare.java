package io.paceline.common.memory;

/**
 * The parts of the heap that peers, clients and other datacenters can fill (ADR 91). Each has a
 * maximum, in percent. A share with two numbers is guaranteed only the first, and borrows the rest
 * from its {@link HeapBudget}.
 */
public enum HeapShare {
  /** The services of other members. */
  REPLICAS(20, 48),
  /** The services of this node, in the registry and in its log. */
  REGISTRATIONS(6),
  /** Members with their tags. */
  MEMBERS(3, 10),
  /** Messages on gossip's streams, until they are handled or sent. */
  GOSSIP_STREAMS(4, 8),
  /** Imported instances, and subscriptions with the copies that serve them. */
  WAN_TOPICS(1, 29),
  /** The same for reads that span a whole datacenter. It borrows nothing that imports may need. */
  WAN_SCANS(3),
  /** Unsent and partly received messages of the WAN port. */
  WAN_QUEUES(1, 3),
  /** Open HTTP connections, each with a small request. */
  HTTP_CONNECTIONS(3, 8),
  /** The bodies and large heads of HTTP requests. */
  HTTP_REQUESTS(4),
  /** HTTP responses and streams that wait for their clients. */
  HTTP_RESPONSES(3),
  /** The indexes of blocking queries. */
  HTTP_INDEXES(1, 2),
  /** Open DNS connections, each with a small query. */
  DNS_CONNECTIONS(3),
  /**
   * What DNS connections hold beyond {@link #DNS_CONNECTIONS}: pipelined queries and unread
   * responses.
   */
  DNS_BACKLOGS(2),
  /** Cached DNS responses. */
  DNS_CACHE(1, 4);

  /**
   * The minimum reserve for gossip's streams. A full catalog must leave room for its own messages,
   * or a member could not catch up.
   */
  private static final long STREAMS_RESERVED_BYTES_MIN = 6 << 20;

  final int reservedPercent;
  final int percent;

  HeapShare(int percent) {
    this(percent, percent);
  }

  HeapShare(int reservedPercent, int percent) {
    this.reservedPercent = reservedPercent;
    this.percent = percent;
  }

  /** Returns the share's maximum size in this process. */
  public long bytes() {
    return bytes(Runtime.getRuntime().maxMemory());
  }

  long bytes(long heapBytes) {
    return heapBytes / 100 * percent;
  }

  /** Returns the share's maximum size, capped at {@code max}. */
  public long bytesUpTo(long max) {
    return Math.min(max, bytes());
  }

  long reservedBytes(long heapBytes) {
    long min = this == GOSSIP_STREAMS ? Math.min(STREAMS_RESERVED_BYTES_MIN, bytes(heapBytes)) : 0;
    return Math.max(min, heapBytes / 100 * reservedPercent);
  }

  boolean borrows() {
    return reservedPercent < percent;
  }
}
