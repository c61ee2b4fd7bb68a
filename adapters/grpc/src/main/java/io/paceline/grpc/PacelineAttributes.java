package io.paceline.grpc;

import io.grpc.Attributes;

/**
 * Attributes of each {@link io.grpc.EquivalentAddressGroup}, which expose catalog data to a custom
 * load balancer.
 */
public final class PacelineAttributes {
  /** The fraction of calls that the instance should receive, greater than 0 and at most 1. */
  public static final Attributes.Key<Double> SHARE = Attributes.Key.create("io.paceline.share");

  /** The instance's weight for its current health status, 0 to 65535. */
  public static final Attributes.Key<Integer> WEIGHT = Attributes.Key.create("io.paceline.weight");

  /** The instance's zone; absent if unknown. */
  public static final Attributes.Key<String> ZONE = Attributes.Key.create("io.paceline.zone");

  /** The node that an instance runs on. */
  public static final Attributes.Key<String> NODE = Attributes.Key.create("io.paceline.node");

  /** The instance ID, which is unique on its node. */
  public static final Attributes.Key<String> ID = Attributes.Key.create("io.paceline.id");

  /** The datacenter of the instance's node. */
  public static final Attributes.Key<String> DC = Attributes.Key.create("io.paceline.dc");

  private PacelineAttributes() {}
}
