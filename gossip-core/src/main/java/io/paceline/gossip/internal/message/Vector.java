package io.paceline.gossip.internal.message;

import java.util.Arrays;

/**
 * An immutable sequence of numbers with value equality. The values are unboxed to save memory,
 * because a node keeps a vector for every member it has measured.
 */
public final class Vector {
  private final double[] components;

  private Vector(double[] components) {
    this.components = components;
  }

  /** Creates a vector from a copy of the array. */
  public static Vector of(double... components) {
    return new Vector(components.clone());
  }

  public int size() {
    return components.length;
  }

  public double at(int index) {
    return components[index];
  }

  public double[] toArray() {
    return components.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Vector that && Arrays.equals(components, that.components);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(components);
  }

  @Override
  public String toString() {
    return Arrays.toString(components);
  }
}
