package io.paceline.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Sets the default {@code await()} timeout to one minute. Awaitility's default of 10 s is too short
 * on a busy machine, and a longer timeout only slows down failing tests. JUnit discovers this
 * listener through the service loader.
 */
public final class DefaultAwaitTimeout implements TestExecutionListener {
  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    // Poll quickly at first. Most conditions are met immediately, but by default Awaitility waits
    // 100 ms before its first poll.
    Awaitility.setDefaultPollInterval(
        (count, previous) -> Duration.ofMillis(Math.min(10L * count, 100)));
  }
}
