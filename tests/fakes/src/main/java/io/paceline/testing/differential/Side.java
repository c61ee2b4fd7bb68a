package io.paceline.testing.differential;

/** The two sides of a comparison. */
public enum Side {
  /** The host's own balancer, or a round robin over the bare client if it has none. */
  PLAIN,
  PACELINE
}
