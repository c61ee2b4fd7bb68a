package io.paceline.catalog.registry.local;

import io.paceline.catalog.registry.local.Prober.WatchEnd;
import io.paceline.catalog.registry.probe.Probe;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a check holds an idle connection to its target (rule S5). The connection is held
 * while the target responds, unless the target has proved unsuitable. Confined to the timer thread.
 */
final class TargetWatch {
  /**
   * The maximum backoff, in check runs. A busy server can look single-threaded, so the watch is
   * retried after 1, 4, 16, ... runs.
   */
  private static final int RUNS_BETWEEN_TRIES_MAX = 4_096;

  private final Probe probe;
  private final Duration timeout;
  private final Prober prober;
  private final CheckTimer timer;
  private final Runnable onLost;

  private @Nullable CompletableFuture<WatchEnd> held;
  private int runsBetweenTries = 1;
  private int runsToSkip;

  TargetWatch(Probe probe, Duration timeout, Prober prober, CheckTimer timer, Runnable onLost) {
    this.probe = probe;
    this.timeout = timeout;
    this.prober = prober;
    this.timer = timer;
    this.onLost = onLost;
  }

  /** Records that a run of the check has succeeded. */
  void onResponded() {
    if (runsToSkip > 0) {
      runsToSkip--;
    } else if (held == null) {
      CompletableFuture<WatchEnd> watch = prober.watch(probe, timeout);
      held = watch;
      watch.thenAccept(end -> timer.execute(() -> onEnded(watch, end)));
    }
  }

  /**
   * Releases the connection, because a run has failed or the check has stopped. The held connection
   * may be what blocks the server, and the next server at that address may be another program.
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
      runsToSkip = 1; // skips the immediate rerun, so that a server cannot cause a loop
      onLost.run();
    } else {
      runsToSkip = runsBetweenTries - 1;
      runsBetweenTries = Math.min(4 * runsBetweenTries, RUNS_BETWEEN_TRIES_MAX);
    }
  }
}
