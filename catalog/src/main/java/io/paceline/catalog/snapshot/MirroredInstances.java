package io.paceline.catalog.snapshot;

import io.paceline.catalog.ServiceInstance;

/**
 * Marks the instances that a member imports from a multicast DNS link. Such an instance is
 * registered on the member's node, but runs elsewhere.
 */
public final class MirroredInstances {
  /** The meta key whose value names the source. */
  public static final String SOURCE_KEY = "paceline-source";

  private MirroredInstances() {}

  /** Whether the instance is a copy. */
  public static boolean isMirrored(ServiceInstance instance) {
    return instance.meta().containsKey(SOURCE_KEY);
  }
}
