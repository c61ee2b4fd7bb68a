package io.paceline.gossip.replication;

import java.util.concurrent.TimeUnit;

/** The fixed limits of the catalog. */
final class CatalogLimits {
  /** One encoded record. */
  static final int RECORD_BYTES = 32 << 10;

  /** Service ids, and names of owners, in UTF-8. */
  static final int NAME_BYTES = 255;

  /** Epochs and versions: far from overflow, whatever a peer claims. */
  static final long NUMBER = 1L << 62;

  /**
   * How far an epoch may be from a known one before only the owner's word counts. An owner raises
   * its epoch at most once a second, so forged claims need millennia to push it to {@link #NUMBER}.
   */
  static final long EPOCH_STEP = 1L << 24;

  /** Ranges of versions that a replica knows beyond a gap; more are forgotten and sent again. */
  static final int RANGES = 64;

  /** Removals that an owner remembers. */
  static final int TOMBSTONES = 1_000;

  /** Changes that wait for their retransmission; the oldest is dropped for a new one. */
  static final int BROADCASTS = 512;

  /** Different datagrams of broadcasts that are sent again at one time. */
  static final int PACKETS_PER_ROUND = 4;

  /** The bytes that may be piggybacked on one packet. */
  static final int PIGGYBACK_BYTES = 512;

  /** Datagrams that one response may take; a larger one goes by stream. */
  static final int PACKETS_PER_ANSWER = 4;

  /**
   * The size of a message on a stream, and of the response to a request, unless a single log is
   * larger.
   */
  static final int STREAM_BYTES = 1 << 20;

  /** Response bytes per second. The next digest fetches the rest. */
  static final int ANSWER_BYTES = 32 << 20;

  /** Array elements in one message: 60,000 records, which take 8 MB while it is handled. */
  static final int ELEMENTS = 240_000;

  /** Owners in a bucket beyond which it is folded again instead of listed. */
  static final int LISTED_OWNERS = 64;

  /** Logs of dead or left owners; at the limit, the oldest is evicted. */
  static final int LOGS_DOWN = 10_000;

  /** Broadcasts buffered for owners that are not yet known as members. */
  static final int EARLY_BLOCKS = 256;

  /** Their bytes. */
  static final int EARLY_BYTES = 256 << 10;

  /** The back-off before a log that exceeds its limit is requested again. */
  static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * How long a rejected log is not requested while it is unchanged and there is no more room. A new
   * request then helps only if the rejected copy was forged.
   */
  static final long FUTILE_REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** Rejected logs whose owners are told so with each digest. */
  static final int REFUSALS_PER_DIGEST = 16;

  /** Messages that are sent in fragments at once, and as many that are received. */
  static final int TRANSFERS = 64;

  /** The bytes of one of them: enough for the largest log. */
  static final int TRANSFER_BYTES = 20 << 20;

  /** The names of services that are remembered for the rejected changes of all members. */
  static final int REFUSED_SERVICES = 1_024;

  private CatalogLimits() {}
}
