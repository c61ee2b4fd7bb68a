package io.paceline.catalog.internal.lookup;

import io.paceline.catalog.internal.source.RoundTrips;
import java.util.function.Function;

/**
 * The local member on whose behalf a catalog is read. Choosers use its name for subsetting and its
 * round-trip times to find nearby instances.
 *
 * @param name the member's name, or an empty string if the reader is not a member
 * @param roundTripsFrom looks up this member's estimates of the round-trip times from any member.
 *     It must not block
 */
public record LocalCaller(String name, Function<String, RoundTrips> roundTripsFrom) {
  /** Returns the round-trip times from this member. */
  public RoundTrips roundTrips() {
    return roundTripsFrom.apply(name);
  }
}
