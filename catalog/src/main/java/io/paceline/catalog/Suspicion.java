package io.paceline.catalog;

/** How strongly the owner of an instance is suspected; declared from best to worst. */
public enum Suspicion {
  /** Not suspected. */
  NONE,
  /** Suspected by one member, which may itself be the faulty one. */
  SUSPECTED,
  /** A second member has independently confirmed the suspicion. */
  CONFIRMED
}
