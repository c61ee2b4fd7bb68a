package io.paceline.testing;

/**
 * The test suites. Maven selects the tests of a suite by their tags, and names the suite in the
 * system property {@code paceline.suite}. Without that property, as in an IDE, all suites run.
 */
public enum Suite {
  /** {@code mvn verify}: needs only a JDK and 127.0.0.1. */
  DEFAULT,

  /** {@code .ci/interop}: needs Linux, root and real programs, and fails if one is missing. */
  INTEROP,

  /**
   * {@code .ci/extended}: has the same requirements as the interop suite, and is too slow to run
   * for every change.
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
