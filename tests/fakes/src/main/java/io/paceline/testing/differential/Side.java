package io.paceline.testing.differential;

/** Whether a workload runs with or without Paceline. */
public enum Side {
  /**
   * The baseline without Paceline. It uses the library's own load balancer, or simple round robin
   * if there is none.
   */
  PLAIN,
  PACELINE
}
