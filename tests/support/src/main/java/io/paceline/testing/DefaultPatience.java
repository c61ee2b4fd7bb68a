package io.paceline.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Lets every {@code await()} wait for a minute. Awaitility's own 10 s are too short on a busy
 * machine, and only a test that fails waits for the whole time. JUnit finds this listener as a
 * service.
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
