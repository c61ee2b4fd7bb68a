package io.paceline.catalog;

import io.paceline.validation.Arguments;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The share of traffic of an instance, as in Consul and in the weight field of SRV records (RFC
 * 2782).
 */
public final class Weights {
  /** Weight 1 in both states, Consul's default. */
  public static final Weights DEFAULT = new Weights(1, 1);

  private final int passing;
  private final int warning;

  private Weights(int passing, int warning) {
    this.passing = Arguments.uint16("passing weight", passing);
    this.warning = Arguments.uint16("warning weight", warning);
  }

  /**
   * The weights for the two usable states.
   *
   * @throws IllegalArgumentException unless both are 0 to 65535
   */
  public static Weights of(int passing, int warning) {
    return new Weights(passing, warning);
  }

  /** The weight while all checks pass. */
  public int passing() {
    return passing;
  }

  /** The weight while the worst check is a warning. */
  public int warning() {
    return warning;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Weights that && passing == that.passing && warning == that.warning;
  }

  @Override
  public int hashCode() {
    return Objects.hash(passing, warning);
  }

  @Override
  public String toString() {
    return "Weights[passing=%s, warning=%s]".formatted(passing, warning);
  }
}
