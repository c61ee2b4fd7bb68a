package io.paceline.memory;

/**
 * The parts of the heap that peers, clients and other datacenters can fill (ADR 91). Together they
 * leave room for the program itself, for buffers of a fixed size and for the garbage collector.
 */
public enum HeapShare {
  /** The services of other members. */
  REPLICAS(20),
  /** The services of this node, in the registry and in its log. */
  REGISTRATIONS(6),
  /** Members with their tags. */
  MEMBERS(10),
  /** Messages on gossip's streams, until they are handled or sent. */
  GOSSIP_STREAMS(8),
  /** Catalog messages that travel in fragments. */
  FRAGMENTS(3),
  /** Imported instances, and subscriptions with the copies that serve them. */
  WAN_TOPICS(7),
  /** Unsent and partly received messages of the WAN port. */
  WAN_QUEUES(3),
  /** Open HTTP connections, each with a small request. */
  HTTP_CONNECTIONS(8),
  /** The bodies and large heads of HTTP requests. */
  HTTP_REQUESTS(4),
  /** HTTP responses and streams that wait for their clients. */
  HTTP_RESPONSES(3),
  /** The indexes of blocking queries. */
  HTTP_INDEXES(2),
  /** Open DNS connections, each with a small query. */
  DNS_CONNECTIONS(3),
  /** What DNS connections hold beyond that: pipelined queries and unread responses. */
  DNS_BACKLOGS(2),
  /** Cached DNS responses. */
  DNS_CACHE(4);

  private final int percent;

  HeapShare(int percent) {
    this.percent = percent;
  }

  /** Its part of the maximum heap, in percent. */
  public int percent() {
    return percent;
  }

  /** Its size in this process. */
  public long bytes() {
    return Runtime.getRuntime().maxMemory() / 100 * percent;
  }

  /** Its size, but not more than a use can need. */
  public long bytesUpTo(long max) {
    return Math.min(max, bytes());
  }
}
