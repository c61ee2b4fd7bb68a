package io.paceline.catalog;

/**
 * How strongly an instance's owner is suspected of having failed. The constants are ordered from
 * best to worst.
 */
public enum SuspicionLevel {
  /** The owner is not suspected. */
  NONE,
  /** One member suspects the owner. That member may itself be the faulty one. */
  SUSPECTED,
  /**
   * A second member has independently confirmed the suspicion. In an answer from Consul, it can
   * also mean that gossip has withdrawn the instance. The instance is chosen only if there is no
   * other.
   */
  CONFIRMED
}
