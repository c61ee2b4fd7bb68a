package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.validation.Arguments;

/**
 * An instance's share of the traffic, as in Consul and in the weight field of SRV records (RFC
 * 2782).
 */
@AutoValue
public abstract class Weights {
  /** The default weights: 1 for both passing and warning, as in Consul. */
  public static final Weights DEFAULT = of(1, 1);

  Weights() {}

  /**
   * Creates weights for the passing and warning states.
   *
   * @throws IllegalArgumentException if either weight is outside the range 0 to 65535
   */
  public static Weights of(int passing, int warning) {
    return new AutoValue_Weights(
        Arguments.uint16("passing weight", passing), Arguments.uint16("warning weight", warning));
  }

  /** Returns the weight used when all checks are passing. */
  public abstract int passing();

  /** Returns the weight used when the instance is in the warning state. */
  public abstract int warning();
}
