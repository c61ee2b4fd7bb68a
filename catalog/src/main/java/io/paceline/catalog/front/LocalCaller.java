package io.paceline.catalog.front;

import io.paceline.catalog.source.RoundTrips;

/**
 * The member that reads a catalog. Choosers use its name for subsets, and its round trips to find
 * near instances.
 */
public record LocalCaller(String name, RoundTrips roundTrips) {}
