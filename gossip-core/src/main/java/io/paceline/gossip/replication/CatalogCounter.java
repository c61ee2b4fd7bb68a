package io.paceline.gossip.replication;

/** The catalog's traffic counters; see {@link CatalogProtocol#counters}. */
public enum CatalogCounter {
  /** Messages dropped because their bytes break the protocol. */
  MALFORMED,
  /** Messages dropped because their version or kind is not known here. */
  UNKNOWN_KIND,
  /** Messages dropped because no capable member of that name is known. */
  UNKNOWN_SENDER,
  /** Blocks dropped because their owner is not alive or suspect here. */
  UNKNOWN_OWNER,
  /** Blocks rejected because their owner, or all owners together, would exceed their limit. */
  REFUSED,
  /** Attempts to change the services of this node that would have exceeded a limit. */
  RESERVATIONS_REFUSED,
  /**
   * Messages not sent in fragments because too many transfers were running; a digest repairs it.
   */
  TRANSFERS_DROPPED,
  /** Records stored but hidden, because this version does not understand them. */
  NOT_UNDERSTOOD,
  /** Digests sent. */
  DIGESTS_SENT,
  /** Datagrams sent. */
  PACKETS_SENT,
  /** Messages sent by stream. */
  STREAMS_SENT,
  /** Bytes sent in datagrams, on streams and piggybacked. */
  BYTES_SENT,
  /** Times that the local log had to start a new epoch, because a peer knew a later one. */
  EPOCHS_RAISED
}
