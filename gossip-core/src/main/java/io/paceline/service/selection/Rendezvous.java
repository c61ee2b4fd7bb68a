package io.paceline.service.selection;

import io.paceline.service.ServiceEntry;
import io.paceline.service.internal.StableHash;

/**
 * Rendezvous hashing [1] with weights [2]: a key belongs to the instance with the highest score, so
 * an instance that comes or goes moves only its own keys, and all callers agree without talking.
 *
 * <p>[1] D. Thaler, C. Ravishankar, "Using name-based mappings to increase hit rates", IEEE/ACM
 * Transactions on Networking 6(1), 1998. [2] J. Resch, "New hashing algorithms for data storage",
 * SDC 2015: the score is -weight / ln(hash), which gives shares in exact proportion.
 */
final class Rendezvous {

  private Rendezvous() {}

  /** Identifies an instance by what does not change while it lives. */
  static long hash(ServiceEntry entry) {
    return StableHash.mix(
        StableHash.of(entry.instance().node()) * 31 + StableHash.of(entry.instance().id()));
  }

  static double score(long keyHash, long entryHash, double weight) {
    long bits = StableHash.mix(keyHash ^ entryHash) >>> 11;
    return -weight / Math.log((bits + 0.5) * 0x1p-53); // above 0 and below 1
  }
}
