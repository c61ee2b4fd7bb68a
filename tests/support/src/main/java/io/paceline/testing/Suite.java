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

  /** Returns whether this run includes the suite. */
  public boolean isRunning() {
    return selected().equals("all") || isSelected();
  }

  /** Returns whether this run consists of this suite alone. */
  boolean isSelected() {
    return selected().equalsIgnoreCase(name());
  }

  private static String selected() {
    return System.getProperty("paceline.suite", "all");
  }
}
