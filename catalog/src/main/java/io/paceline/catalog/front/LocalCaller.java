package io.paceline.catalog.front;

import io.paceline.catalog.source.RoundTrips;

/**
 * The local member on whose behalf a catalog is read. Choosers use its name for subsetting and its
 * round-trip times to find nearby instances.
 */
public record LocalCaller(String name, RoundTrips roundTrips) {}
