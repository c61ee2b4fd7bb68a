package io.paceline.consul.internal.json;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.Weights;
import org.jspecify.annotations.Nullable;

/** The weights of a service. Each defaults to 1. */
public record WeightsJson(@Nullable Integer passing, @Nullable Integer warning) {
  private static final int MAX_WEIGHT = 65_535;

  /** Converts the weights of an instance. */
  public static WeightsJson of(Weights weights) {
    return new WeightsJson(weights.passing(), weights.warning());
  }

  /**
   * Converts weights from a response. Consul accepts any weight, so they are clamped to the valid
   * range for SRV records.
   */
  Weights clamped() {
    return Weights.of(clamp(passing), clamp(warning));
  }

  private static int clamp(@Nullable Integer weight) {
    return weight == null ? 1 : Math.clamp(weight, 0, MAX_WEIGHT);
  }

  /**
   * Converts weights from a request. Weights below the minimum are rejected with the same error
   * message as in Consul.
   */
  Weights validated() {
    return Weights.of(atLeast(1, "Passing", passing), atLeast(0, "Warning", warning));
  }

  /**
   * Returns whether both weights are zero or absent. A Go client sends zeros for a service without
   * weights.
   */
  boolean isZero() {
    return requireNonNullElse(passing, 0) == 0 && requireNonNullElse(warning, 0) == 0;
  }

  private static int atLeast(int min, String name, @Nullable Integer weight) {
    if (weight != null && weight < min) {
      throw new IllegalArgumentException("Invalid Weights: " + name + " must be greater than 0");
    }
    return requireNonNullElse(weight, 1);
  }
}
