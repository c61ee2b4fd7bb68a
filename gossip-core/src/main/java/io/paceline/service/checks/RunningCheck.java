package io.paceline.service.checks;

import io.paceline.service.Check;
import io.paceline.service.HealthStatus;
import io.paceline.service.checks.CheckTimer.Pending;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One check that goes on until it is stopped: when it runs, what becomes of a result, and how long
 * it has been critical. Belongs to the timer's thread; only the probe runs elsewhere.
 */
final class RunningCheck {
  /** Called on the timer's thread; must not block. */
  interface Listener {
    void onResult(Check result, boolean urgent);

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

  /** A thread still has to come back from a run, awaited or not. */
  private boolean busy;

  /**
   * Null while a check that begins as failing has not given its reason: peers need that at once.
   */
  private @Nullable HealthStatus announced;

  private boolean stopped;

  /**
   * @param last the result to go on from
   * @param reachable which addresses probes may connect to
   */
  RunningCheck(
      HealthCheck check,
      Check last,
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

  /** The service itself says how it is. */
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

  /** Takes in a result without regard to thresholds. */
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
    } else if (timer.block(() -> look(probe, run))) {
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
  private void look(Probe probe, ProbeRun run) {
    CheckResult result;
    try {
      result = Objects.requireNonNull(run.execute(probe), "the callback returned null");
    } catch (Exception | AssertionError | LinkageError e) {
      result = CheckResult.critical(reason(e));
    }
    CheckResult found = result;
    boolean unused = timer.execute(() -> onCameBack(run, found)); // false after close
  }

  /** What people need: the message, with the kind of exception where that says something. */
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
      onResult(CheckResult.critical("no answer within " + text(check.timeout())));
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

  // The end.

  private void changed() {
    awaitEnd();
    listener.onResult(state.record(), state.status() != announced);
    announced = state.status();
  }

  /**
   * From when it was found to be critical, until it is no longer; told again if nothing follows.
   */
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
