package io.paceline.faults.check;

import io.paceline.faults.history.Fact;

/**
 * A broken promise.
 *
 * @param evidence the observation that breaks it
 * @param expected what should have been observed, and why
 */
public record Violation(Fact evidence, String expected) {}
