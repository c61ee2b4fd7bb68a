package io.paceline.common.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.CapturedLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class TaskLoopTest {
  private static final Duration FOREVER = Duration.ofMinutes(5);

  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final OwnedThreads threads = new OwnedThreads("loop");
  private final TaskLoop loop = TaskLoop.start(threads);
  private final List<Object> ran = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    loop.shutdownNow();
  }

  private void finish() {
    loop.shutdown();
    threads.join(FOREVER);
  }

  /** Keeps the thread busy until the result is completed. */
  private CompletableFuture<Void> block() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    loop.execute(released::join);
    return released;
  }

  @Test
  void tasks_run_in_the_order_of_their_submission() {
    IntStream.range(0, 1_000).forEach(i -> loop.execute(() -> ran.add(i)));
    finish();
    assertThat(ran).isEqualTo(IntStream.range(0, 1_000).boxed().toList());
  }

  @Test
  void an_earlier_task_wakes_a_thread_that_waits_for_a_later_one() throws InterruptedException {
    CountDownLatch early = new CountDownLatch(1);
    loop.schedule(Long.MAX_VALUE, () -> ran.add("never"));
    loop.schedule(1_000_000, early::countDown);
    early.await();
    finish();
    assertThat(ran).isEmpty();
  }

  @Test
  void a_canceled_task_does_not_run() {
    CompletableFuture<Void> released = block();
    loop.schedule(0, () -> ran.add("canceled")).run();
    loop.schedule(-1, () -> ran.add("kept"));
    released.complete(null);
    finish();
    assertThat(ran).containsExactly("kept");
  }

  @Test
  void a_task_that_fails_or_is_interrupted_does_not_affect_the_next() {
    loop.execute(
        () -> {
          Thread.currentThread().interrupt();
          throw new NoClassDefFoundError("Missing");
        });
    loop.execute(() -> ran.add(Thread.currentThread().isInterrupted()));
    finish();
    assertThat(ran).containsExactly(false);
    assertThat(log.text()).contains("NoClassDefFoundError: Missing");
  }

  @Test
  void a_shutdown_runs_the_due_tasks_and_accepts_no_more() {
    CompletableFuture<Void> released = block();
    loop.execute(() -> ran.add("due"));
    loop.shutdown();
    assertThat(loop.execute(() -> ran.add("late"))).isFalse();
    loop.schedule(0, () -> ran.add("late")).run();
    released.complete(null);
    threads.join(FOREVER);
    assertThat(ran).containsExactly("due");
  }

  @Test
  void an_immediate_shutdown_interrupts_the_running_task_and_drops_the_others() throws Exception {
    CountDownLatch running = new CountDownLatch(1);
    loop.execute(
        () -> {
          running.countDown();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            ran.add("interrupted");
          }
        });
    loop.execute(() -> ran.add("queued"));
    running.await();
    loop.shutdownNow();
    threads.join(FOREVER);
    assertThat(ran).containsExactly("interrupted");
  }
}
