package io.paceline.catalog.front;

import io.paceline.catalog.source.RoundTrips;

/**
 * The member that reads a catalog. Choosers use the member's name to select a subset, and its
 * round-trip times to find near instances.
 */
public record LocalCaller(String name, RoundTrips roundTrips) {}
