package io.paceline.catalog.selection;

import io.paceline.catalog.ServiceEntry;
import io.paceline.hash.StableHash;

/**
 * Rendezvous hashing [1] with weights [2]: a key belongs to the instance with the highest score.
 * Adding or removing an instance moves only its own keys, and all callers agree without
 * coordination.
 *
 * <p>[1] D. Thaler, C. Ravishankar, "Using name-based mappings to increase hit rates", IEEE/ACM
 * Transactions on Networking 6(1), 1998. [2] J. Resch, "New hashing algorithms for data storage",
 * SDC 2015: the score is -weight / ln(hash), which gives shares in exact proportion.
 */
final class Rendezvous {

  private Rendezvous() {}

  /** Hashes the stable identity of an instance: its node and id. */
  static long hash(ServiceEntry entry) {
    return StableHash.mix(
        StableHash.of(entry.node().name()) * 31 + StableHash.of(entry.instance().id()));
  }

  static double score(long keyHash, long entryHash, double weight) {
    long bits = StableHash.mix(keyHash ^ entryHash) >>> 11;
    return -weight / Math.log((bits + 0.5) * 0x1p-53); // above 0 and below 1
  }
}
