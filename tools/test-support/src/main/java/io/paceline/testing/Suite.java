package io.paceline.testing;

import java.util.List;
import java.util.stream.Stream;

/**
 * The two suites of tests. Maven selects the tests of a suite by their tags, and names the suite in
 * the system property {@code paceline.suite}. Without that property, as in an IDE, both run.
 */
public enum Suite {
  /** {@code mvn verify}: needs a JDK and 127.0.0.1, and is the same on every machine. */
  PORTABLE,

  /** {@code .ci/interop}: needs Linux, root and real programs, and fails if one is missing. */
  INTEROP;

  /** Whether this run includes the suite. */
  public boolean isRunning() {
    String running = System.getProperty("paceline.suite", "both");
    return running.equals("both") || running.equalsIgnoreCase(name());
  }

  /** The cases of a test in {@link BothSuites} that belong to this run. */
  public static <T> Stream<T> cases(List<T> portable, List<T> interop) {
    return Stream.concat(
        PORTABLE.isRunning() ? portable.stream() : Stream.empty(),
        INTEROP.isRunning() ? interop.stream() : Stream.empty());
  }
}
