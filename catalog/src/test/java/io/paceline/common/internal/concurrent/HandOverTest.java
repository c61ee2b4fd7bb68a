package io.paceline.common.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that work which an executor could not take is handed over later. */
class HandOverTest {
  private final AtomicInteger runs = new AtomicInteger();
  private final AtomicInteger attempts = new AtomicInteger();
  private final ExecutorService pool = Executors.newCachedThreadPool(this::thirdThreadOnly);

  private Thread thirdThreadOnly(Runnable work) {
    if (attempts.incrementAndGet() < 3) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    return new Thread(work);
  }

  @AfterEach
  void close() {
    pool.shutdownNow();
  }

  @Test
  void a_task_runs_once_its_pool_can_start_a_thread() {
    SharedThreads.handOver(pool, runs::incrementAndGet);

    await().until(() -> runs.get() == 1);
  }

  @Test
  void a_listener_runs_once_its_executor_can_start_a_thread() {
    new CoalescedTask("a listener", runs::incrementAndGet, pool).wake();

    await().until(() -> runs.get() == 1);
  }

  @Test
  void a_listener_runs_once_although_its_executor_threw_and_kept_the_task() {
    Queue<Runnable> queued = new ConcurrentLinkedQueue<>();
    CoalescedTask task =
        new CoalescedTask(
            "a listener",
            runs::incrementAndGet,
            work -> {
              queued.add(work);
              pool.execute(() -> {});
            });

    task.wake();
    await().until(() -> queued.size() == 3);
    queued.forEach(Runnable::run);

    assertThat(runs).hasValue(1);
  }
}
