package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.gossip.message.Vector;

/**
 * A member's network coordinate (Vivaldi; Serf: {@code coordinate.Coordinate}). {@code
 * GossipNode.rtt} estimates round trips from two coordinates. Immutable.
 */
@AutoValue
public abstract class NetworkCoordinate {

  NetworkCoordinate() {}

  /** Creates a coordinate. The vector is copied. */
  public static NetworkCoordinate of(
      double[] vector, double error, double adjustment, double height) {
    return new AutoValue_NetworkCoordinate(Vector.of(vector), error, adjustment, height);
  }

  abstract Vector euclidean();

  /** Returns a copy of the Euclidean part, in seconds. */
  public final double[] vector() {
    return euclidean().toArray();
  }

  /** Returns the member's estimate of its error, which has no unit. */
  public abstract double error();

  /** Returns the correction for what the model cannot express, in seconds. It may be negative. */
  public abstract double adjustment();

  /** Returns the part of each round trip that is spent on the member's access link, in seconds. */
  public abstract double height();
}
