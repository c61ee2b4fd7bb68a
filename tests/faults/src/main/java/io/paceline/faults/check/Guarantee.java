package io.paceline.faults.check;

/** A guarantee from docs/specification.md. {@link Verdict#of} checks all of them. */
public interface Guarantee {
  /** Returns the guarantee's name, as used in the documentation. */
  String name();

  /**
   * Checks the guarantee against a history. Implementations must not read the clock or any files.
   */
  Findings check(GroundTruth truth);
}
