package io.paceline.faults.check;

import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Instance;
import java.util.List;

/**
 * A broken promise.
 *
 * @param evidence the observation that breaks it
 * @param expected what should have been observed, and why
 * @param instances those whose changes belong in the timeline
 */
public record Violation(Fact evidence, String expected, List<Instance> instances) {
  Violation(Fact evidence, String expected) {
    this(evidence, expected, List.of());
  }
}
