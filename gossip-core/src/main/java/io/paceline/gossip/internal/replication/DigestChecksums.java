package io.paceline.gossip.internal.replication;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Incrementally maintains the digest checksums for the whole hash space and for each top-level
 * subrange. Because the checksums are sums, an update takes constant time regardless of the number
 * of logs. Two levels are enough, since digests only go deeper with about 50,000 owners or more.
 */
final class DigestChecksums {
  private final long[] sums = new long[HashRange.PARTS];

  /** The second-level sums for each subrange that has ever contained a log. */
  private final Map<HashRange, long[]> sumsOfParts = new HashMap<>();

  /** New or changed logs whose hashes have yet to be added to the sums. */
  private final Set<LogReplica> pending = new LinkedHashSet<>();

  private @Nullable List<Long> checksums;

  void add(LogReplica log) {
    pending.add(log);
    checksums = null;
    log.checksumListener(() -> beforeChange(log));
  }

  void remove(LogReplica log) {
    beforeChange(log);
    pending.remove(log);
    log.checksumListener(() -> {});
  }

  private void beforeChange(LogReplica log) {
    if (pending.add(log)) {
      addToSums(log.hash(), -log.digestChecksum());
      checksums = null;
    }
  }

  private void addToSums(long hash, long checksum) {
    int index = HashRange.ALL.partOf(hash);
    HashRange part = HashRange.ALL.part(index);
    sums[index] += checksum;
    sumsOfParts.computeIfAbsent(part, _ -> new long[HashRange.PARTS])[part.partOf(hash)] +=
        checksum;
  }

  /**
   * Returns a checksum for each subrange, or null if checksums are not maintained for the given
   * range. For the whole hash space, the same list instance is returned until something changes.
   */
  @Nullable List<Long> checksums(HashRange range) {
    if (checksums == null) {
      for (Iterator<LogReplica> logs = pending.iterator(); logs.hasNext(); logs.remove()) {
        LogReplica log = logs.next();
        addToSums(log.hash(), log.digestChecksum());
      }
      checksums = Arrays.stream(sums).boxed().toList();
    }
    if (range.isAll()) {
      return checksums;
    }
    long[] ofPart = sumsOfParts.get(range);
    return ofPart == null ? null : Arrays.stream(ofPart).boxed().toList();
  }
}
