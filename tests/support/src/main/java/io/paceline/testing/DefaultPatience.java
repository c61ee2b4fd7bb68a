package io.paceline.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Sets the default timeout of {@code await()} to one minute. Awaitility's default of 10 s is too
 * short on a busy machine, and only a test that fails waits for the whole time. JUnit discovers
 * this listener through the service loader.
 */
public final class DefaultPatience implements TestExecutionListener {
  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    // Most conditions hold at once, but by default Awaitility sleeps for 100 ms before its first
    // poll.
    Awaitility.setDefaultPollInterval(
        (count, previous) -> Duration.ofMillis(Math.min(10L * count, 100)));
  }
}
