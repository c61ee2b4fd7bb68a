package io.paceline.faults.check;

import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Instance;
import java.util.List;

/**
 * A violation of a guarantee.
 *
 * @param evidence the observation that violates the guarantee
 * @param expected what should have been observed, and why
 * @param instances the instances whose changes belong in the timeline
 */
public record Violation(Fact evidence, String expected, List<Instance> instances) {
  Violation(Fact evidence, String expected) {
    this(evidence, expected, List.of());
  }
}
