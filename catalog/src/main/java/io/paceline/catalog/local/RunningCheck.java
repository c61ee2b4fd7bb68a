package io.paceline.catalog.local;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.local.CheckTimer.Pending;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.Probe;
import io.paceline.catalog.registry.ProbeRun;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules one check until it is stopped, applies its results, and tracks how long it has been
 * critical. Confined to the timer's thread; only the probe runs on a worker.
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
  private final CheckTimer timer;
  private final RandomGenerator random;
  private final Predicate<? super InetAddress> reachable;
  private final Listener listener;
  private final CheckState state;

  private Pending nextRun = NOTHING;
  private Pending timeout = NOTHING;
  private Pending reaper = NOTHING;

  /** The run whose result is awaited; null if there is none. */
  private @Nullable ProbeRun awaited;

  /** Whether a worker is still running the probe, even after a timeout. */
  private boolean busy;

  /** Null until an initially failing check has an output, which peers need immediately. */
  private @Nullable HealthStatus announced;

  private boolean stopped;

  /**
   * @param last the initial result
   * @param reachable which addresses probes may connect to
   */
  RunningCheck(
      HealthCheck check,
      CheckReport last,
      CheckTimer timer,
      RandomGenerator random,
      Predicate<? super InetAddress> reachable,
      Listener listener) {
    this.check = check;
    this.timer = timer;
    this.random = random;
    this.reachable = reachable;
    this.listener = listener;
    this.state = new CheckState(check, last);
    boolean unexplained = last.status() != HealthStatus.PASSING && last.output().isEmpty();
    this.announced = unexplained ? null : last.status();
  }

  HealthCheck check() {
    return check;
  }

  /** A TTL begins now; a probe runs within the first interval, or at once. */
  void start(boolean atOnce) {
    long interval = check.interval().toNanos();
    if (check.isTtl()) {
      nextRun = timer.schedule(interval, this::onNoReport);
    } else if (check.source() instanceof Probe probe) {
      nextRun = timer.schedule(atOnce ? 0 : random.nextLong(interval), () -> run(probe));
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

  // Probes.

  private void run(Probe probe) {
    ProbeRun run = new ProbeRun(check.timeout(), reachable);
    long delayNanos = jittered();
    if (busy) {
      if (awaited == null) { // else it is still within a timeout that exceeds the interval
        onResult(CheckResult.critical("the previous run has not ended yet"));
      }
    } else if (timer.block(() -> execute(probe, run))) {
      awaited = run;
      busy = true;
      timeout = timer.schedule(check.timeout().toNanos(), () -> onTimeout(run));
    } else {
      delayNanos = random.nextLong(WORKER_RETRY_NANOS);
    }
    nextRun = timer.schedule(delayNanos, () -> run(probe));
  }

  private long jittered() {
    long interval = check.interval().toNanos();
    long reach = interval / 100 * check.jitterPercent();
    return interval - reach + random.nextLong(2 * reach + 1);
  }

  /** On a worker. */
  private void execute(Probe probe, ProbeRun run) {
    CheckResult result;
    try {
      result = Objects.requireNonNull(run.execute(probe), "the callback returned null");
    } catch (Exception | AssertionError | LinkageError e) {
      result = CheckResult.critical(reason(e));
    }
    CheckResult found = result;
    boolean unused = timer.execute(() -> onCameBack(run, found)); // false after close
  }

  /** The exception's message, or its class name if it has none. */
  private static String reason(Throwable e) {
    String message = e.getMessage();
    return message == null ? e.getClass().getSimpleName() : message;
  }

  private void onCameBack(ProbeRun run, CheckResult result) {
    busy = false;
    if (run.equals(awaited)) {
      awaited = null;
      timeout.cancel();
      onResult(result);
    }
  }

  private void onTimeout(ProbeRun run) {
    if (run.equals(awaited)) {
      abandon();
      onResult(CheckResult.critical("no response within " + text(check.timeout())));
    }
  }

  private void abandon() {
    ProbeRun run = awaited;
    awaited = null;
    timeout.cancel();
    if (run != null) {
      run.abort();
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
