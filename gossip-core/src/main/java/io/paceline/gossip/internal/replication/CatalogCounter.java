package io.paceline.gossip.internal.replication;

/** The catalog's traffic counters; see {@link CatalogProtocol#counters}. */
public enum CatalogCounter {
  MALFORMED("Messages that were dropped because they violated the protocol."),
  UNKNOWN_KIND("Messages that were dropped because their version or kind is unknown."),
  UNKNOWN_SENDER("Messages that were dropped because the sender is not a known Paceline member."),
  UNKNOWN_OWNER("Changes dropped because the member that made them was neither alive nor suspect."),
  REFUSED(
      "Changes from peers that this node rejected because of a limit. The affected"
          + " services are stale until the changes are accepted."),
  RESERVATIONS_REFUSED(
      "Changes to this node's services that were rejected because of a limit. A rejected batch is"
          + " retried in smaller batches, so one change may count several times."),
  UNDECODABLE(
      "Records that are stored but hidden because this Paceline version cannot decode them."),
  DIGESTS_SENT("Digests that were sent. Members compare digests to find missing changes."),
  PACKETS_SENT("Datagrams that were sent."),
  STREAMS_SENT("Messages that were sent over TCP."),
  BYTES_SENT("Bytes that were sent in datagrams, over TCP or inside gossip packets."),
  EPOCHS_RAISED(
      "Times that this node restarted its change log because a peer held a newer or conflicting"
          + " copy.");

  private final String description;

  CatalogCounter(String description) {
    this.description = description;
  }

  /** Returns this counter's description, as shown in {@code docs/reference/metrics.md}. */
  public String description() {
    return description;
  }
}
