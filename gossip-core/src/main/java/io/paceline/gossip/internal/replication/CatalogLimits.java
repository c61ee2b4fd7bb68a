package io.paceline.gossip.internal.replication;

import java.util.concurrent.TimeUnit;

/** Hard-coded limits for catalog replication. */
final class CatalogLimits {
  /** The largest body that is sent as a datagram. Larger ones are sent on a stream. */
  static final int PACKET_BYTES = 1_300;

  /** The maximum size of an encoded record. */
  static final int RECORD_BYTES = 32 << 10;

  /** The maximum length of a service ID or owner name, in UTF-8 bytes. */
  static final int NAME_BYTES = 255;

  /**
   * The highest epoch or version. It leaves enough headroom that no value from a peer can cause an
   * overflow.
   */
  static final long NUMBER = 1L << 62;

  /**
   * The maximum difference between a new epoch and the known epoch. Larger jumps are accepted only
   * from the owner. An owner raises its epoch at most once a second, so forged messages would take
   * millennia to push the epoch to {@link #NUMBER}.
   */
  static final long EPOCH_STEP = 1L << 24;

  /**
   * The maximum number of version ranges that a replica tracks after a gap. Any further ranges go
   * untracked, so peers will resend them.
   */
  static final int RANGES = 64;

  /** The maximum number of tombstones that an owner retains. */
  static final int TOMBSTONES = 1_000;

  /** The capacity of the retransmit queue. When the queue is full, the oldest change is dropped. */
  static final int BROADCASTS = 512;

  /** The maximum number of distinct datagrams retransmitted per round. */
  static final int PACKETS_PER_ROUND = 4;

  /** The maximum number of bytes that may be piggybacked on one packet. */
  static final int PIGGYBACK_BYTES = 512;

  /** The maximum number of datagrams per response. Larger responses are sent on a stream. */
  static final int PACKETS_PER_RESPONSE = 4;

  /** The maximum size of a message on a stream, unless a single log is larger. */
  static final int STREAM_BYTES = 1 << 20;

  /**
   * The maximum response size, exceeded only if a single log is larger. Sized for a 16 MiB heap,
   * since a member can decompress messages up to about 1/40 of its heap size.
   */
  static final int PAGE_BYTES = 384 << 10;

  /** The number of oversized responses after which the first log in the request is rejected. */
  static final int OVERSIZED_RESPONSES = 5;

  /**
   * The rate limit for responses, in bytes per second. Changes held back by the limit are fetched
   * after the next digest.
   */
  static final int RESPONSE_BYTES = 32 << 20;

  /**
   * The maximum number of array elements per message. This allows 60,000 records, which occupy 8 MB
   * while the message is processed.
   */
  static final int ELEMENTS = 240_000;

  /**
   * The maximum number of owners that a summary lists per subrange. If a subrange has more, a
   * digest of that subrange is sent instead.
   */
  static final int LISTED_OWNERS = 64;

  /**
   * The maximum number of logs retained for owners that have died or left. The oldest log is
   * evicted first.
   */
  static final int LOGS_DOWN = 10_000;

  /** The maximum number of broadcasts buffered for owners that are not yet in the member list. */
  static final int EARLY_BLOCKS = 256;

  /** The maximum total size of the broadcasts buffered for unknown owners. */
  static final int EARLY_BYTES = 256 << 10;

  /** How long to wait before re-requesting a log that exceeded its limit. */
  static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * How long to wait before requesting a rejected log again if it is unchanged and no memory has
   * been freed. Such a retry helps only if the rejected copy was forged.
   */
  static final long FUTILE_REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** The maximum number of rejected logs to report to their owners each time a digest is sent. */
  static final int REFUSALS_PER_DIGEST = 16;

  /** The maximum number of service names tracked for rejected changes, across all members. */
  static final int REFUSED_SERVICES = 1_024;

  private CatalogLimits() {}
}
