package io.paceline.catalog.local;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.local.CheckTimer.Pending;
import io.paceline.catalog.probe.CheckSource;
import io.paceline.catalog.probe.Probe;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules one check until it is stopped, applies its results, and tracks how long it has been
 * critical. Confined to the timer's thread; a callback runs on a worker, and a probe in the prober.
 */
final class RunningCheck {
  /** Called on the timer's thread; must not block. */
  interface Listener {
    void onResult(CheckReport result, boolean urgent);

    void onCriticalForTooLong(HealthCheck check);
  }

  private static final Pending NOTHING = () -> {};
  private static final long WORKER_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final String EXPIRED = "TTL expired"; // Consul's text

  private final HealthCheck check;
  private final CheckSource source;
  private final CheckTimer timer;
  private final RandomGenerator random;
  private final Prober prober;
  private final Listener listener;
  private final CheckState state;

  private Pending nextRun = NOTHING;
  private Pending timeout = NOTHING;
  private Pending reaper = NOTHING;

  /** The run whose result is awaited; null if there is none. */
  private @Nullable Future<CheckResult> awaited;

  /** Whether a run has not ended. A callback may go on after its timeout. */
  private boolean busy;

  /** Null until an initially failing check has an output, which peers need immediately. */
  private @Nullable HealthStatus announced;

  private boolean stopped;

  /**
   * @param last the initial result
   */
  RunningCheck(
      HealthCheck check,
      CheckReport last,
      CheckTimer timer,
      RandomGenerator random,
      Prober prober,
      Listener listener) {
    this.check = check;
    this.source = check.definition().map(CheckSource::read).orElseGet(CheckSource.Callback::new);
    this.timer = timer;
    this.random = random;
    this.prober = prober;
    this.listener = listener;
    this.state = new CheckState(check, last);
    boolean unexplained = last.status() != HealthStatus.PASSING && last.output().isEmpty();
    this.announced = unexplained ? null : last.status();
  }

  HealthCheck check() {
    return check;
  }

  CheckSource source() {
    return source;
  }

  /** A TTL begins now; a probe runs within the first interval, or at once. */
  void start(boolean atOnce) {
    long interval = check.interval().toNanos();
    if (check.isTtl()) {
      nextRun = timer.schedule(interval, this::onNoReport);
    } else if (!(source instanceof CheckSource.Alias)) {
      nextRun = timer.schedule(atOnce ? 0 : random.nextLong(interval), this::run);
    }
    awaitEnd();
  }

  void stop() {
    stopped = true;
    nextRun.cancel();
    reaper.cancel();
    abandon();
  }

  // TTL.

  /** Applies a TTL report and restarts the TTL. */
  void report(CheckResult result) {
    nextRun.cancel();
    nextRun = timer.schedule(check.interval().toNanos(), this::onNoReport);
    set(result);
  }

  private void onNoReport() {
    String last = state.record().output();
    if (state.status() != HealthStatus.CRITICAL || !last.startsWith(EXPIRED)) {
      set(
          CheckResult.critical(
              last.isEmpty()
                  ? EXPIRED
                  : EXPIRED + " (last output before timeout follows): " + last));
    }
  }

  /** Applies a result regardless of thresholds. */
  void set(CheckResult result) {
    if (state.set(result)) {
      changed();
    }
  }

  // Probes and callbacks.

  private void run() {
    long delayNanos = jittered();
    if (busy) {
      if (awaited == null) { // else it is still within a timeout that exceeds the interval
        onResult(CheckResult.critical("the previous run has not ended yet"));
      }
    } else if (source instanceof Probe probe) {
      startProbe(probe);
    } else if (!startCallback()) {
      delayNanos = random.nextLong(WORKER_RETRY_NANOS);
    }
    nextRun = timer.schedule(delayNanos, this::run);
  }

  private long jittered() {
    long interval = check.interval().toNanos();
    long reach = interval / 100 * check.jitterPercent();
    return interval - reach + random.nextLong(2 * reach + 1);
  }

  private void startProbe(Probe probe) {
    CompletableFuture<CheckResult> run = prober.run(probe, check.timeout());
    await(run);
    run.whenComplete((result, failure) -> timer.execute(() -> onCameBack(run)));
  }

  /** False if all workers are busy. */
  private boolean startCallback() {
    FutureTask<CheckResult> run = new FutureTask<>(check.callback().orElseThrow());
    boolean started =
        timer.block(
            () -> {
              run.run();
              timer.execute(() -> onCameBack(run));
            });
    if (started) {
      await(run);
    }
    return started;
  }

  private void await(Future<CheckResult> run) {
    awaited = run;
    busy = true;
    timeout = timer.schedule(check.timeout().toNanos(), () -> onTimeout(run));
  }

  /** The result of a run that has ended. Any failure is critical. */
  private static CheckResult resultOf(Future<CheckResult> run) {
    try {
      return requireNonNullElse(run.get(), CheckResult.critical("the callback returned null"));
    } catch (ExecutionException | InterruptedException e) {
      return CheckResult.critical(reason(requireNonNullElse(e.getCause(), e)));
    }
  }

  /** The exception's message, or its class name if it has none. */
  private static String reason(Throwable e) {
    String message = e.getMessage();
    return message == null ? e.getClass().getSimpleName() : message;
  }

  private void onCameBack(Future<CheckResult> run) {
    busy = false;
    if (isAwaited(run)) {
      awaited = null;
      timeout.cancel();
      onResult(resultOf(run));
    }
  }

  private void onTimeout(Future<CheckResult> run) {
    if (isAwaited(run)) {
      abandon();
      onResult(CheckResult.critical("no response within " + text(check.timeout())));
    }
  }

  @SuppressWarnings("ReferenceEquality") // each run has its own future
  private boolean isAwaited(Future<CheckResult> run) {
    return run == awaited;
  }

  private void abandon() {
    Future<CheckResult> run = awaited;
    awaited = null;
    timeout.cancel();
    if (run != null) {
      run.cancel(/* mayInterruptIfRunning= */ true);
    }
  }

  private void onResult(CheckResult result) {
    if (!stopped && state.on(result)) {
      changed();
    }
  }

  // Deregistration.

  private void changed() {
    awaitEnd();
    listener.onResult(state.record(), state.status() != announced);
    announced = state.status();
  }

  /** Runs the deregistration timer while the check is critical. The timer restarts after firing. */
  private void awaitEnd() {
    if (state.status() != HealthStatus.CRITICAL) {
      reaper.cancel();
      reaper = NOTHING;
    } else if (reaper.equals(NOTHING)) {
      check
          .deregisterAfter()
          .ifPresent(after -> reaper = timer.schedule(after.toNanos(), this::onCriticalForTooLong));
    }
  }

  private void onCriticalForTooLong() {
    reaper = NOTHING;
    awaitEnd();
    listener.onCriticalForTooLong(check);
  }

  private static String text(Duration duration) {
    return duration.toMillis() % 1_000 == 0
        ? duration.toSeconds() + " s"
        : duration.toMillis() + " ms";
  }
}
