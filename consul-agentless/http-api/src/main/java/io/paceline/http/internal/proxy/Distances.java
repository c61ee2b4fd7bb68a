package io.paceline.http.internal.proxy;

import io.paceline.catalog.internal.source.RoundTrips;
import java.util.Optional;

/** Estimates the round-trip times between the nodes that have no coordinates in Consul. */
@FunctionalInterface
public interface Distances {
  /**
   * Returns the times to the nodes, by their names in Consul.
   *
   * @param near the value of {@code ?near}
   * @return empty if that is not one of these nodes
   */
  Optional<RoundTrips> from(String near);
}
