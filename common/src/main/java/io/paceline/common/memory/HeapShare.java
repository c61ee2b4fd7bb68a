package io.paceline.common.memory;

/**
 * The parts of the heap that peers and clients can fill (ADR 91). Each is limited to a percentage
 * of the heap. If a share declares two percentages, the first is guaranteed, and the share can grow
 * to the second by borrowing from its {@link HeapBudget}.
 */
public enum HeapShare {
  /** Services replicated from other members. */
  REPLICAS(20, 48),
  /** This node's own services, as stored in the registry and its log. */
  REGISTRATIONS(6),
  /** The member list, including tags. */
  MEMBERS(3, 10),
  /** Gossip stream messages that are waiting to be handled or sent. */
  GOSSIP_STREAMS(4, 8),
  /** Open HTTP connections, including room for one small request each. */
  HTTP_CONNECTIONS(3, 8),
  /** HTTP request bodies and large request headers. */
  HTTP_REQUESTS(4),
  /** HTTP responses and streams that clients have not read yet. */
  HTTP_RESPONSES(3),
  /** The indexes tracked for blocking queries. */
  HTTP_INDEXES(1, 2),
  /** Open DNS connections, including room for one small query each. */
  DNS_CONNECTIONS(3),
  /** Pipelined queries and unread responses, beyond what {@link #DNS_CONNECTIONS} covers. */
  DNS_BACKLOGS(2),
  /** Cached DNS responses. */
  DNS_CACHE(1, 4);

  /**
   * The minimum reserve for gossip streams. Replication messages must fit even when the catalog is
   * full, or a lagging member could not catch up.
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
