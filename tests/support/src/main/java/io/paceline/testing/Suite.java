package io.paceline.testing;

/**
 * The test suites. Maven selects a suite's tests by tag and passes the suite name in the {@code
 * paceline.suite} system property. If the property is unset, as in an IDE, all suites run.
 */
public enum Suite {
  /** Run by {@code mvn verify}. Requires only a JDK and 127.0.0.1. */
  DEFAULT,

  /**
   * Run by {@code .ci/interop}. Requires Linux, root and external programs, and fails if any of
   * them is unavailable.
   */
  INTEROP,

  /**
   * Run by {@code .ci/extended}. Has the same requirements as the interop suite but is too slow to
   * run on every change.
   */
  EXTENDED;

  private static final String RUNNING = System.getProperty("paceline.suite", "all");

  /** Returns whether this run includes the suite. */
  public boolean isRunning() {
    return RUNNING.equals("all") || RUNNING.equalsIgnoreCase(name());
  }

  /**
   * Returns the number of rounds for a {@link Randomized} test: {@code many} in the extended suite,
   * and {@code few} otherwise. The system property {@code paceline.rounds} overrides both.
   */
  public static int rounds(int few, int many) {
    boolean extended = RUNNING.equalsIgnoreCase(EXTENDED.name());
    return Integer.getInteger("paceline.rounds", extended ? many : few);
  }
}
