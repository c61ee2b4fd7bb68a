package io.paceline.testing;

import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints a thread dump and halts the JVM if no test has started for 20 minutes. JUnit's timeouts
 * only interrupt a test, so a deadlock or a blocked socket would otherwise hang the build forever.
 * JUnit discovers this listener through the service loader.
 */
public final class HangWatchdog implements TestExecutionListener {
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  /** Saved before {@link TestOutput} redirects standard output to a file. */
  private static final PrintStream CONSOLE = System.out;

  /** Shared by all listeners, because Maven may run several test plans in one JVM. */
  private static final Semaphore startedTests = new Semaphore(0);

  private static final Thread watcher = new Thread(() -> watch(TIMEOUT), "hang-watchdog");

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    if (!Suite.EXTENDED.isRunning() && watcher.getState() == Thread.State.NEW) {
      watcher.setDaemon(true);
      watcher.start();
    }
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    startedTests.release();
  }

  static void watch(Duration timeout) {
    try {
      while (startedTests.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        startedTests.drainPermits();
      }
    } catch (InterruptedException e) {
      return;
    }
    CONSOLE.println("FAILED  a test has hung for " + timeout.toMinutes() + " minutes");
    Thread.getAllStackTraces().forEach(HangWatchdog::printStack);
    CONSOLE.flush();
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    // Skip the shutdown hooks, which could block on the same lock as the test.
    Runtime.getRuntime().halt(1);
  }

  private static void printStack(Thread thread, StackTraceElement[] frames) {
    CONSOLE.println(thread.getName() + " (" + thread.getState() + ")");
    for (StackTraceElement frame : frames) {
      CONSOLE.println("    at " + frame);
    }
  }
}
