package io.paceline.faults.check;

/** One promise of docs/explanation/guarantees.md. {@link Verdict#of} lists all. */
public interface Guarantee {
  /** The promise in a few words. */
  String name();

  /** Judges a history. It reads no clock and no file. */
  Findings check(GroundTruth truth);
}
