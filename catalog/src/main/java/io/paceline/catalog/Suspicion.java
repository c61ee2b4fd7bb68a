package io.paceline.catalog;

/**
 * How strongly an instance's owner is suspected of having failed. The constants are ordered from
 * best to worst.
 */
public enum Suspicion {
  /** The owner is not suspected. */
  NONE,
  /** One member suspects the owner. That member may itself be the faulty one. */
  SUSPECTED,
  /** A second member has independently confirmed the suspicion. */
  CONFIRMED
}
