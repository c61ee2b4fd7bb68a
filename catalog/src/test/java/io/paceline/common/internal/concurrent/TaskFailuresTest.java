package io.paceline.common.internal.concurrent;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests what happens when a task throws an {@link Error}. */
@Timeout(60)
@Isolated // replaces System.err to capture log output
class TaskFailuresTest {
  private final PrintStream original = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final LoggingScheduler scheduler = new LoggingScheduler(new OwnedThreads("failing"));

  @BeforeEach
  void captureLog() {
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void close() {
    scheduler.shutdownNow();
    System.setErr(original);
  }

  private static void fail() {
    throw new NoClassDefFoundError("Missing");
  }

  private void assertLogged() {
    assertThat(log.toString(StandardCharsets.UTF_8))
        .contains("internal error in a task", "NoClassDefFoundError: Missing");
  }

  @Test
  void a_submitted_task_is_logged_and_fails_its_future() {
    assertThatThrownBy(scheduler.submit(TaskFailuresTest::fail)::get)
        .hasCauseInstanceOf(NoClassDefFoundError.class);
    assertLogged();
  }

  @Test
  void an_executed_task_is_logged() throws Exception {
    scheduler.execute(TaskFailuresTest::fail);
    scheduler.submit(() -> {}).get();
    assertLogged();
  }

  @Test
  void a_periodic_task_is_logged_and_runs_again() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(2);
    scheduler.scheduleWithFixedDelay(
        () -> {
          runs.countDown();
          if (runs.getCount() > 0) {
            fail();
          }
        },
        0,
        1,
        MILLISECONDS);
    runs.await();
    assertLogged();
  }

  @Test
  void an_uncaught_exception_is_logged() throws InterruptedException {
    Thread thread = OwnedThreads.daemon("failing", TaskFailuresTest::fail);
    thread.start();
    thread.join();
    assertLogged();
  }

  @Test
  void the_failure_of_an_unobserved_future_is_logged() {
    Futures.logFailure(CompletableFuture.completedFuture(1).thenRun(TaskFailuresTest::fail));
    assertLogged();
  }

  @Test
  void a_coalesced_task_runs_again() {
    AtomicInteger runs = new AtomicInteger();
    Runnable failing =
        () -> {
          runs.incrementAndGet();
          fail();
        };
    CoalescedTask task = new CoalescedTask("a listener", failing, Runnable::run);
    task.wake();
    task.wake();
    assertThat(runs).hasValue(2);
    assertLogged();
  }
}
