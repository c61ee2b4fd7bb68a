package io.paceline.catalog.registry.local;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.local.CheckTimer.Pending;
import io.paceline.catalog.registry.probe.CheckSource;
import io.paceline.catalog.registry.probe.Probe;
import io.paceline.common.validation.DisplayText;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules one check until it is stopped, applies its results, and tracks how long it has been
 * critical. If no new result arrives in time, for any reason, the check turns critical (rule R7).
 * Confined to the timer thread; a callback runs on a worker, and a probe runs in the prober.
 */
final class RunningCheck {

  private static final Logger LOG = LoggerFactory.getLogger(RunningCheck.class);
  private static final Pending NOTHING = () -> {};
  private static final String EXPIRED = "TTL expired"; // Consul's text

  /**
   * How late a result may be. A process that is busy or paused for a moment must not fail a check
   * with a short interval.
   */
  private static final Duration LATENESS_MAX = Duration.ofSeconds(5);

  /**
   * How often the timers of a non-TTL check are persisted. To compensate, a stored result stays
   * valid for two extra periods, and the check runs immediately after a restart.
   */
  private static final long STORE_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final Duration VALIDITY_MAX = Duration.ofDays(150 * 365); // fits in nanoseconds

  /** After a lost connection, runs are at least this far apart until the check passes again. */
  private static final long RECOVERY_DELAY_MIN_NANOS = MILLISECONDS.toNanos(100);

  private final String serviceId;
  private final HealthCheck check;
  private final CheckSource source;
  private final CheckTimer timer;
  private final RandomGenerator random;
  private final Prober prober;
  private final HealthChecks.Listener listener;
  private final AliasChecks aliases;
  private final CheckState state;
  private final Optional<TargetWatch> watch;

  private Pending nextRun = NOTHING;
  private Pending timeout = NOTHING;
  private Pending expiry = NOTHING;
  private Pending reaper = NOTHING;

  private long expiresAtNanos;
  private long storedExpiresAtNanos;
  private long criticalSinceNanos;

  /** The run whose result is pending, or null if there is none. */
  private @Nullable Future<CheckResult> awaited;

  /** Whether a run is still in progress. A callback may continue after its timeout. */
  private boolean busy;

  /** The last published status. Null forces the next output to be published immediately. */
  private @Nullable HealthStatus announced;

  /** When the watched connection was lost; empty once the check is no longer critical. */
  private OptionalLong lostAtNanos = OptionalLong.empty();

  /**
   * Whether another run is needed, because the connection was lost during a run whose response may
   * predate the loss.
   */
  private boolean runDue;

  private boolean hasResult;
  private boolean stopped;

  /** Creates a check that is not started yet, with {@code last} as its initial result. */
  RunningCheck(
      String serviceId,
      HealthCheck check,
      CheckReport last,
      CheckTimer timer,
      RandomGenerator random,
      Prober prober,
      HealthChecks.Listener listener,
      AliasChecks aliases) {
    this.serviceId = serviceId;
    this.check = check;
    this.source = check.definition().map(CheckSource::read).orElseGet(CheckSource.Callback::new);
    this.timer = timer;
    this.random = random;
    this.prober = prober;
    this.listener = listener;
    this.aliases = aliases;
    this.state = new CheckState(check, last);
    this.watch =
        check.watchConnection() && source instanceof Probe probe
            ? Optional.of(new TargetWatch(probe, check.timeout(), prober, timer, this::onLost))
            : Optional.empty();
    boolean unexplained = last.status() != HealthStatus.PASSING && last.output().isEmpty();
    this.announced = unexplained ? null : last.status();
  }

  String serviceId() {
    return serviceId;
  }

  HealthCheck check() {
    return check;
  }

  CheckSource source() {
    return source;
  }

  /** Starts the check. A TTL begins now, and any other check runs within its first interval. */
  void start() {
    expireIn(validityNanos(check));
    storedExpiresAtNanos = expiresAtNanos;
    criticalSinceNanos = timer.nanoTime();
    if (!check.isTtl()) {
      nextRun = timer.schedule(random.nextLong(check.interval().toNanos()), this::run);
    }
    updateReaper();
  }

  /** Resumes the check after a restart. Any check other than a TTL check runs immediately. */
  void resume(CheckTimes times) {
    long validity = validityNanos(check);
    long criticalNanos = MILLISECONDS.toNanos(Math.max(0, times.criticalMillis()));
    expireIn(Math.min(MILLISECONDS.toNanos(Math.max(0, times.validMillis())), validity));
    storedExpiresAtNanos = expiresAtNanos;
    criticalSinceNanos = timer.nanoTime() - criticalNanos;
    if (!check.isTtl()) {
      nextRun = timer.schedule(0, this::run);
    }
    if (state.status() == HealthStatus.CRITICAL && check.deregisterAfter().isPresent()) {
      long after = check.deregisterAfter().get().toNanos();
      // The service may have recovered during the downtime, so let the check run first.
      long earliest = check.isTtl() ? 0 : Math.min(after, validity);
      reaper =
          timer.schedule(Math.max(earliest, after - criticalNanos), this::onCriticalForTooLong);
    }
  }

  void stop() {
    stopped = true;
    nextRun.cancel();
    expiry.cancel();
    reaper.cancel();
    watch.ifPresent(TargetWatch::release);
    abandon();
  }

  /** Applies the result of a TTL or alias check, to which no thresholds apply. */
  void report(CheckResult result) {
    set(result);
    renew();
  }

  /** Adopts the status left by another program, unless this check already has a result. */
  void inherit(HealthStatus status) {
    if (!hasResult) {
      report(CheckResult.of(status, ""));
      announced = null; // the first output is published at once
    }
  }

  private void set(CheckResult result) {
    HealthStatus before = state.status();
    if (state.set(result)) {
      changed(before);
    }
  }

  // Expiry.

  /** Returns how long a result stays valid. Two intervals allow for jitter and a skipped run. */
  private static long validityNanos(HealthCheck check) {
    Duration validity =
        check.isTtl()
            ? check.interval()
            : check.interval().multipliedBy(2).plus(check.timeout()).plus(LATENESS_MAX);
    return (validity.compareTo(VALIDITY_MAX) < 0 ? validity : VALIDITY_MAX).toNanos();
  }

  private void renew() {
    hasResult = true;
    long validity = validityNanos(check);
    expireIn(validity);
    long lagMax = check.isTtl() ? validity / 10 : STORE_PERIOD_NANOS;
    if (state.status() != HealthStatus.CRITICAL && expiresAtNanos - storedExpiresAtNanos > lagMax) {
      listener.onRenewed();
    }
  }

  private void expireIn(long nanos) {
    expiry.cancel();
    expiresAtNanos = timer.nanoTime() + nanos;
    expiry = timer.schedule(nanos, this::onExpired);
  }

  private void onExpired() {
    String last = state.record().output();
    boolean critical = state.status() == HealthStatus.CRITICAL;
    if (check.isTtl()) {
      if (!critical || !last.startsWith(EXPIRED)) {
        set(CheckResult.critical(ttlExpired(last)));
      }
    } else if (!critical) {
      set(CheckResult.critical("the check could not run in time"));
    }
  }

  /** Returns the output of a TTL check that has expired. */
  static String ttlExpired(String lastOutput) {
    return lastOutput.isEmpty()
        ? EXPIRED
        : EXPIRED + " (last output before timeout follows): " + lastOutput;
  }

  /** Captures the current timers so that they can be persisted. */
  CheckTimes timesToStore(long epochMillis) {
    long now = timer.nanoTime();
    storedExpiresAtNanos = expiresAtNanos;
    return times(check, epochMillis, expiresAtNanos - now, now - criticalSinceNanos);
  }

  /** Returns the timers to persist for a check that has not started yet. */
  static CheckTimes initialTimes(HealthCheck check, long epochMillis) {
    return times(check, epochMillis, validityNanos(check), 0);
  }

  private static CheckTimes times(
      HealthCheck check, long epochMillis, long validNanos, long criticalNanos) {
    long allowance = check.isTtl() ? 0 : 2 * STORE_PERIOD_NANOS;
    return new CheckTimes(
        epochMillis,
        NANOSECONDS.toMillis(validNanos + allowance),
        NANOSECONDS.toMillis(criticalNanos));
  }

  // Probes and callbacks.

  private void run() {
    // Do this first, so that a failure cannot stop the check.
    nextRun = timer.schedule(delayNanos(), this::run);
    if (busy) {
      // A run that is still awaited is within its timeout, which may exceed the interval.
      if (awaited == null) {
        onResult(CheckResult.critical("the previous run has not ended yet"));
      }
    } else if (source instanceof Probe probe) {
      startProbe(probe);
    } else if (source instanceof CheckSource.Alias) {
      aliases.evaluate(this);
    } else {
      startCallback();
    }
  }

  /**
   * Handles the loss of the watched connection, which means that the target's process has probably
   * ended.
   */
  private void onLost() {
    lostAtNanos = OptionalLong.of(timer.nanoTime());
    if (busy) {
      runDue = true;
    } else {
      runIn(0);
    }
  }

  private void runIn(long nanos) {
    nextRun.cancel();
    nextRun = timer.schedule(nanos, this::run);
  }

  /**
   * Returns the delay until the next run. A target that has exited is probably restarting, so it is
   * polled sooner, after an eighth of its downtime so far. Otherwise the check could stay critical
   * for a whole interval while a rolling deployment stops the next instance.
   */
  private long delayNanos() {
    if (lostAtNanos.isEmpty()) {
      return jittered();
    }
    long down = timer.nanoTime() - lostAtNanos.getAsLong();
    return Math.min(jittered(), Math.max(RECOVERY_DELAY_MIN_NANOS, down / 8));
  }

  private long jittered() {
    long interval = check.interval().toNanos();
    long reach = interval / 100 * check.jitterPercent();
    return interval - reach + random.nextLong(2 * reach + 1);
  }

  private void startProbe(Probe probe) {
    CompletableFuture<CheckResult> run = prober.run(probe, check.timeout());
    await(run);
    run.whenComplete((result, failure) -> timer.execute(() -> onFinished(run)));
  }

  private void startCallback() {
    FutureTask<CheckResult> run = new FutureTask<>(check.callback().orElseThrow());
    timer.block(
        () -> {
          run.run();
          timer.execute(() -> onFinished(run));
        });
    await(run);
  }

  private void await(Future<CheckResult> run) {
    awaited = run;
    busy = true;
    timeout = timer.schedule(check.timeout().toNanos(), () -> onTimeout(run));
  }

  /** Returns the result of a run that has ended. Any failure is critical. */
  private CheckResult resultOf(Future<CheckResult> run) {
    try {
      return requireNonNullElse(run.get(), CheckResult.critical("the callback returned null"));
    } catch (ExecutionException | InterruptedException e) {
      // Log the stack trace, because the message alone does not locate the error.
      if (e.getCause() instanceof Error error) {
        LOG.error("{} threw an error; marking the check as critical", check, error);
      }
      return CheckResult.critical(reason(requireNonNullElse(e.getCause(), e)));
    }
  }

  /** Returns the exception's message, or its class name if it has none. */
  private static String reason(Throwable e) {
    String message = e.getMessage();
    return message == null ? e.getClass().getSimpleName() : message;
  }

  private void onFinished(Future<CheckResult> run) {
    busy = false;
    if (isAwaited(run)) {
      awaited = null;
      timeout.cancel();
      boolean unreachable =
          run instanceof CompletableFuture<?> probe && probe.isCompletedExceptionally();
      if (unreachable && lostAtNanos.isPresent()) {
        set(resultOf(run)); // thresholds tolerate a brief failure, but this process is gone
      }
      onResult(resultOf(run));
    }
    if (runDue && !stopped) {
      runDue = false;
      runIn(0);
    }
  }

  private void onTimeout(Future<CheckResult> run) {
    if (isAwaited(run)) {
      abandon();
      onResult(CheckResult.critical("no response within " + DisplayText.of(check.timeout())));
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
    if (!stopped) {
      HealthStatus before = state.status();
      if (state.on(result)) {
        changed(before);
      }
      renew();
      watch.ifPresent(
          result.status() == HealthStatus.CRITICAL
              ? TargetWatch::release
              : TargetWatch::onResponded);
      if (lostAtNanos.isPresent() && !runDue && state.status() != HealthStatus.CRITICAL) {
        lostAtNanos = OptionalLong.empty();
        runIn(jittered());
      }
    }
  }

  // Deregistration.

  private void changed(HealthStatus before) {
    if (before != HealthStatus.CRITICAL) {
      criticalSinceNanos = timer.nanoTime();
    }
    updateReaper();
    listener.onResult(serviceId, state.record(), state.status() != announced);
    announced = state.status();
  }

  /** Runs the deregistration timer while the check is critical. The timer restarts after firing. */
  private void updateReaper() {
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
    updateReaper();
    listener.onCriticalForTooLong(serviceId, check);
  }
}
