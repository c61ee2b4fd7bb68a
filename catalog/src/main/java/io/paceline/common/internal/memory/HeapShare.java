package io.paceline.common.internal.memory;

/**
 * The parts of the heap that peers and clients can fill (decision 2). Each is limited to a fixed
 * percentage of the heap. The percentages add up to 83, which leaves the rest for the program
 * itself, fixed-size buffers and garbage.
 */
public enum HeapShare {
  /** Services replicated from other members. */
  REPLICAS(48),
  /** This node's own services, as stored in the registry and its log. */
  REGISTRATIONS(6),
  /** The member list, including tags. */
  MEMBERS(5),
  /** Gossip stream messages that are waiting to be handled or sent. */
  GOSSIP_STREAMS(4),
  /** Open HTTP connections, including room for one small request each. */
  HTTP_CONNECTIONS(5),
  /** HTTP request bodies and large request headers. */
  HTTP_REQUESTS(4),
  /** HTTP responses and streams that clients have not read yet. */
  HTTP_RESPONSES(3),
  /** The indexes tracked for blocking queries. */
  HTTP_INDEXES(1),
  /** Open DNS connections, including room for one small query each. */
  DNS_CONNECTIONS(3),
  /** Pipelined queries and unread responses, beyond what {@link #DNS_CONNECTIONS} covers. */
  DNS_BACKLOGS(2),
  /** Cached DNS records. */
  DNS_CACHE(2);

  final int percent;

  HeapShare(int percent) {
    this.percent = percent;
  }

  /** Returns the share's size in this process. */
  public long bytes() {
    return Runtime.getRuntime().maxMemory() / 100 * percent;
  }

  /** Returns the share's size, capped at {@code max}. */
  public long bytesUpTo(long max) {
    return Math.min(max, bytes());
  }
}
