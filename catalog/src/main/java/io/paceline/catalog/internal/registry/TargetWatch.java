package io.paceline.catalog.internal.registry;

import io.paceline.catalog.internal.probe.Probe;
import io.paceline.catalog.internal.registry.Prober.WatchEnd;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Manages a check's idle connection to its target (rule S5). The connection stays open while the
 * target is responding, unless the target cannot handle idle connections. Confined to the timer
 * thread.
 */
final class TargetWatch {
  /**
   * The maximum backoff between connection attempts, in check runs. A server that appears
   * single-threaded may just be busy, so the watch is retried after 1, 4, 16, ... runs.
   */
  private static final int MAX_RUNS_BETWEEN_TRIES = 4_096;

  private final Probe probe;
  private final Duration timeout;
  private final Prober prober;
  private final CheckScheduler scheduler;
  private final Runnable onLost;

  private @Nullable CompletableFuture<WatchEnd> held;
  private int runsBetweenTries = 1;
  private int runsToSkip;

  TargetWatch(
      Probe probe, Duration timeout, Prober prober, CheckScheduler scheduler, Runnable onLost) {
    this.probe = probe;
    this.timeout = timeout;
    this.prober = prober;
    this.scheduler = scheduler;
    this.onLost = onLost;
  }

  /** Called after each successful check run. */
  void onResponded() {
    if (runsToSkip > 0) {
      runsToSkip--;
    } else if (held == null) {
      CompletableFuture<WatchEnd> watch = prober.watch(probe, timeout);
      held = watch;
      watch.thenAccept(end -> scheduler.execute(() -> onEnded(watch, end)));
    }
  }

  /**
   * Closes the connection when a run fails or the check stops, since the idle connection itself may
   * be blocking the server. Also resets the backoff, because a different program may take over the
   * address.
   */
  void release() {
    if (held != null) {
      held.cancel(false);
      held = null;
    }
    runsBetweenTries = 1;
    runsToSkip = 0;
  }

  @SuppressWarnings("ReferenceEquality") // each watch has its own future
  private void onEnded(CompletableFuture<WatchEnd> watch, WatchEnd end) {
    if (watch != held) {
      return;
    }
    held = null;
    if (end == WatchEnd.LOST) {
      // Don't reconnect on the rerun triggered below, or a server that keeps dropping the
      // connection could cause a tight loop.
      runsToSkip = 1;
      onLost.run();
    } else {
      runsToSkip = runsBetweenTries - 1;
      runsBetweenTries = Math.min(4 * runsBetweenTries, MAX_RUNS_BETWEEN_TRIES);
    }
  }
}
