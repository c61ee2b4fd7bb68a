package io.paceline.gossip.internal.swim;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.internal.footprint.HeapSize;

/** Estimates a member's heap usage across all layers, without decoding its tags. */
public final class MemberSize {
  /**
   * The fixed heap cost of a member, measured with 10,000 members that share their tags. See
   * docs/benchmarks.md.
   */
  private static final int MEMBER = 700;

  private static final int FIXMAP = 0x80;
  private static final int FIXMAP_ENTRIES = 0x0f;
  private static final int MIN_TAG_BYTES = 3;

  private MemberSize() {}

  public static long of(String name, Bytes meta) {
    return MEMBER + 2L * name.length() + 3L * meta.size() + (long) HeapSize.PAIR * tags(meta);
  }

  public static long of(SwimMember member) {
    return of(member.name(), member.meta());
  }

  /**
   * Returns the heap limit for admitting new members. The last eighth is reserved for existing
   * members whose tags grow.
   */
  public static long admittedOf(long limitBytes) {
    return limitBytes / 8 * 7;
  }

  /**
   * Returns the number of tags, which Serf encodes as a marker byte followed by a msgpack map. The
   * count is read from a fixmap or map16 header; for any other encoding, an upper bound is
   * returned.
   */
  private static int tags(Bytes meta) {
    boolean small = meta.size() > 1 && (meta.at(1) & ~FIXMAP_ENTRIES) == FIXMAP;
    if (small) {
      return meta.at(1) & FIXMAP_ENTRIES;
    }
    boolean map16 = meta.size() > 3 && meta.at(1) == 0xde;
    int most = meta.size() / MIN_TAG_BYTES;
    return map16 ? Math.min(most, meta.at(2) << 8 | meta.at(3)) : most;
  }
}
