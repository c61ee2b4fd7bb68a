package io.paceline.gossip.replication;

import java.util.concurrent.TimeUnit;

/** The fixed limits of the catalog. */
final class CatalogLimits {
  /** The largest body that is sent as a datagram. Larger ones are sent on a stream. */
  static final int PACKET_BYTES = 1_300;

  /** The size limit of an encoded record. */
  static final int RECORD_BYTES = 32 << 10;

  /** The size limit of a service ID or an owner's name, in UTF-8. */
  static final int NAME_BYTES = 255;

  /**
   * The highest epoch or version. It leaves enough headroom that no value from a peer can cause an
   * overflow.
   */
  static final long NUMBER = 1L << 62;

  /**
   * The maximum distance between a new epoch and a known one. A more distant epoch is accepted only
   * from the owner. An owner raises its epoch at most once a second, so forged claims would need
   * millennia to push the epoch to {@link #NUMBER}.
   */
  static final long EPOCH_STEP = 1L << 24;

  /**
   * How many ranges of versions a replica tracks beyond a gap. Further ranges are not tracked, so
   * peers send them again.
   */
  static final int RANGES = 64;

  /** How many removals an owner remembers. */
  static final int TOMBSTONES = 1_000;

  /** How many changes may wait for retransmission. At the limit, the oldest is dropped. */
  static final int BROADCASTS = 512;

  /** How many different datagrams are retransmitted in one round. */
  static final int PACKETS_PER_ROUND = 4;

  /** The maximum number of bytes that may be piggybacked on one packet. */
  static final int PIGGYBACK_BYTES = 512;

  /** How many datagrams a response may take. A larger one is sent on a stream. */
  static final int PACKETS_PER_RESPONSE = 4;

  /** The maximum size of a message on a stream, unless a single log is larger. */
  static final int STREAM_BYTES = 1 << 20;

  /**
   * The maximum size of the response to a request, unless a single log is larger. A member can
   * decompress about a fortieth of its heap, so this suits a heap of 16 MiB.
   */
  static final int PAGE_BYTES = 384 << 10;

  /**
   * How many times the response to a request may be too large before the first log in that request
   * is rejected.
   */
  static final int OVERSIZED_RESPONSES = 5;

  /**
   * The limit on response bytes per second. Changes that exceed the limit are fetched after the
   * next digest.
   */
  static final int RESPONSE_BYTES = 32 << 20;

  /**
   * The limit on array elements in one message. It allows 60,000 records, which take 8 MB while the
   * message is handled.
   */
  static final int ELEMENTS = 240_000;

  /**
   * How many owners a summary lists for one part of a range. A part with more owners gets a digest
   * of its own.
   */
  static final int LISTED_OWNERS = 64;

  /** How many logs of dead or left owners are kept. At the limit, the oldest is evicted. */
  static final int LOGS_DOWN = 10_000;

  /** How many broadcasts are buffered for owners that are not yet known as members. */
  static final int EARLY_BLOCKS = 256;

  /** The total size of the broadcasts that are buffered for unknown owners. */
  static final int EARLY_BYTES = 256 << 10;

  /** The backoff before a log that exceeds its limit is requested again. */
  static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * How long to wait before requesting a rejected log again if it is unchanged and no memory has
   * been freed. Such a retry helps only if the rejected copy was forged.
   */
  static final long FUTILE_REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  /**
   * The maximum number of owners that are notified of a rejected log each time a digest is sent.
   */
  static final int REFUSALS_PER_DIGEST = 16;

  /** How many service names are remembered for rejected changes, across all members. */
  static final int REFUSED_SERVICES = 1_024;

  private CatalogLimits() {}
}
