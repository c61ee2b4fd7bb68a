package io.paceline.faults.check;

/** A guarantee from docs/explanation/guarantees.md. {@link Verdict#of} checks all of them. */
public interface Guarantee {
  /** Returns the guarantee's name, as used in the documentation. */
  String name();

  /** Checks a history, without reading the clock or any file. */
  Findings check(GroundTruth truth);
}
