package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;

/** The versions of one protocol, as a {@link Member} announces them. Immutable. */
@AutoValue
public abstract class VersionRange {

  VersionRange() {}

  /** A range. It is not validated, because peers can announce any numbers. */
  public static VersionRange of(int min, int max, int current) {
    return new AutoValue_VersionRange(min, max, current);
  }

  /** The lowest version that the member understands. */
  public abstract int min();

  /** The highest version that the member understands. */
  public abstract int max();

  /** The version that the member speaks. */
  public abstract int current();
}
