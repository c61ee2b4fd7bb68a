package io.paceline.consul.internal.proxy;

import static io.paceline.consul.internal.message.RelayedResponse.MAX_BUFFER_BYTES;
import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.paceline.consul.internal.client.FailoverClient;
import io.paceline.consul.internal.read.ResponseOverlay;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Finds the {@link ReadRecord} of a URL and token, and limits the memory of all records. A record
 * outlives its large parts, so that its index keeps counting. Confined to the driver thread.
 */
final class ReadRecords {
  /** The estimated size of a record without its key, its response and its correction. */
  private static final int RECORD_BYTES = 500;

  final FailoverClient servers;
  final ResponseOverlay overlay;
  final Duration maxStale;

  // The sizes of the large parts. Corrections can be recomputed, so they never displace a response.
  final Cache<ReadRecord, Integer> responseBytes = budget(MAX_BUFFER_BYTES, ReadRecord::forget);
  final Cache<ReadRecord, Integer> correctionBytes =
      budget(MAX_BUFFER_BYTES / 4, ReadRecord::forgetCorrection);

  private final Cache<ForwardedRequest, ReadRecord> records =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(Math.max(3 << 20, MAX_BUFFER_BYTES / 4))
          .weigher((ForwardedRequest _, ReadRecord record) -> RECORD_BYTES + record.keyBytes)
          .removalListener((_, evicted, _) -> requireNonNull(evicted).forget())
          .build();

  ReadRecords(FailoverClient servers, ResponseOverlay overlay, Duration maxStale) {
    this.servers = servers;
    this.overlay = overlay;
    this.maxStale = maxStale;
  }

  private static Cache<ReadRecord, Integer> budget(long limit, Consumer<ReadRecord> evict) {
    return Caffeine.newBuilder()
        .executor(Runnable::run)
        .maximumWeight(limit)
        .weigher((ReadRecord _, Integer bytes) -> bytes)
        .removalListener(
            (record, _, cause) -> {
              if (cause.wasEvicted()) {
                evict.accept(requireNonNull(record));
              }
            })
        .build();
  }

  /** Returns the record of a read that {@linkplain ForwardedRequest#acceptsStale accepts stale}. */
  ReadRecord open(ForwardedRequest read) {
    ReadRecord record = records.get(read.withoutTiming(), key -> new ReadRecord(key, this));
    var _ = responseBytes.getIfPresent(record); // protects a response in use from eviction
    return record;
  }

  /** Drops all responses to a token. */
  void forget(String secret) {
    records.asMap().entrySet().stream()
        .filter(entry -> entry.getKey().secret().equals(secret))
        .forEach(entry -> entry.getValue().forget());
  }
}
