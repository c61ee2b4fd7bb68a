package io.paceline.gossip.internal.wire;

/**
 * Limits on the memory and work that a sender can impose on a receiver. Exceeding one causes a
 * {@link WireFormatException}. The engine limits the member count, and the driver limits concurrent
 * streams.
 */
public final class WireLimits {
  /** The maximum size of an incoming datagram. */
  public static final int DATAGRAM_BYTES = 65_536;

  /** The maximum total decompressed size of a datagram. */
  public static final int DATAGRAM_DECOMPRESSED_BYTES = 65_536;

  /** The maximum nesting depth of compound messages and compression envelopes in a datagram. */
  public static final int NESTING = 4;

  /** The maximum number of parts in a compound message, whose count field is one byte. */
  public static final int COMPOUND_PARTS = 255;

  /** The maximum size of a compound part, whose length field is two bytes. */
  public static final int COMPOUND_PART_BYTES = 65_535;

  /**
   * The maximum number of parts in a datagram, including nested compounds. Real senders never nest
   * compounds.
   */
  public static final int DATAGRAM_PARTS = 1_024;

  /**
   * The maximum size of a stream message on the wire. It also applies to the enclosed user message
   * or user state.
   */
  public static final int STREAM_BYTES = 20 << 20;

  /** The maximum size of a stream message after decompression. */
  public static final int STREAM_DECOMPRESSED_BYTES = 40 << 20;

  /** The maximum number of members in a push/pull, which is five times the default member limit. */
  public static final int PUSH_PULL_NODES = 100_000;

  /**
   * The maximum size of a Serf message. Serf's push/pull state is bounded only by the stream limit.
   */
  public static final int SERF_MESSAGE_BYTES = DATAGRAM_BYTES;

  /** The maximum length of each name list in Serf's push/pull state. */
  public static final int SERF_STATE_NAMES = PUSH_PULL_NODES;

  /**
   * The maximum number of user events in Serf's state. An agent keeps the events of the last 512
   * Lamport times.
   */
  public static final int SERF_STATE_EVENTS = 10_000;

  /** The maximum number of filters in a query. */
  public static final int QUERY_FILTERS = 512;

  /** The maximum nesting depth of msgpack arrays and maps. */
  public static final int MSGPACK_DEPTH = 16;

  /** The size limit of a label, whose length must fit in one byte. */
  public static final int LABEL_BYTES = 255;

  /** The maximum size of a member name in UTF-8. */
  public static final int NAME_BYTES = 255;

  /** The maximum size of a member's metadata, which holds its encoded Serf tags. */
  public static final int META_BYTES = 512;

  /** The size of a member's version vector. */
  public static final int VERSION_BYTES = 6;

  /**
   * The maximum number of keys in a keyring. This bounds the cost of an undecryptable packet, which
   * is tried against every key.
   */
  public static final int KEYRING_KEYS = 64;

  private WireLimits() {}
}
