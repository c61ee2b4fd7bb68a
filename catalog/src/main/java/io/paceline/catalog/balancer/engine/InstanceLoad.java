package io.paceline.catalog.balancer.engine;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.engine.Ejection.Change;
import java.time.Instant;
import java.util.Optional;

/**
 * What one caller has observed of one instance: the cost of one more call to it, and whether it is
 * ejected. Safe for use by many threads.
 */
final class InstanceLoad {
  /*
   * The cost is the number of calls that the instance would then have, times how much worse it
   * certainly is than the service's other instances: in errors, in the duration of its calls, and
   * in how long it has been silent.
   *
   * "Certainly" matters. The strategy takes the lowest cost, so the smallest difference would give
   * all calls to one instance. Therefore a factor is exactly 1 until the difference is too large to
   * be chance, and instances that are alike simply take turns. No factor is below 1, so an instance
   * that answers quickly with nonsense is not rewarded.
   *
   * An instance that is avoided gets no calls that could clear it. But its samples age, until they
   * no longer rule out chance. Then it gets its turn again, and that call is a new sample.
   *
   * In an overload all instances have the same cost, and so take turns. The calls of a faulty one
   * would only make the queues of the working ones grow, until their calls time out too.
   *
   * The constants were chosen with the simulator: see docs/explanation/load-balancing.md.
   */

  /** The difference between two error rates that is ignored. */
  private static final double ERROR_TOLERANCE = 0.01;

  /** How many errors are ignored, so that a single one proves nothing. */
  private static final double ERROR_ALLOWANCE = 1.2;

  /**
   * A call without a response counts as this many errors. An instance that lets calls time out may
   * be drowning in them, and then one that rejects calls at once is the better choice.
   */
  private static final double NO_RESPONSE_WEIGHT = 4;

  /** The difference in duration that is ignored: calls may take up to 30 % longer. */
  private static final double DURATION_TOLERANCE = Math.log(1.3);

  /** Ignores one call that takes 150 times as long as usual, such as the first call to a JVM. */
  private static final double DURATION_ALLOWANCE = Math.log(150);

  /**
   * Limits the silence factor, so that one long poll does not keep calls away from an instance
   * while the others are overloaded.
   */
  private static final double SILENCE_FACTOR_MAX = 1_000;

  /**
   * A failed call goes on counting as outstanding, for this many mean durations of a call.
   * Otherwise an instance that rejects calls at once would look idle, and attract them.
   */
  private static final double ERROR_HOLD = 2;

  /** Identifies the instance that was observed. After a restart, at least one component differs. */
  record Identity(
      String datacenter,
      String node,
      String id,
      String address,
      int port,
      Optional<Instant> startedAt,
      boolean isDraining) {

    static Identity of(ServiceEntry entry) {
      ServiceInstance instance = entry.instance();
      return new Identity(
          entry.node().datacenter(),
          entry.node().name(),
          instance.id(),
          entry.address(),
          instance.port(),
          instance.startedAt(),
          instance.drainingUntil().isPresent());
    }
  }

  private final ServiceBaseline baseline;
  private final boolean canEject;

  // Written under the lock, read without: a mix is a slightly wrong cost.
  private final RecentMean errors = new RecentMean();
  private final RecentMean durations = new RecentMean();
  private volatile int outstanding;
  private volatile boolean isSilent;
  private volatile boolean isUnreachable;
  private volatile long silentSinceNanos;
  private volatile double heldErrors;
  private volatile long heldSinceNanos;

  // Guarded by this. Attempts are numbered from 1 in the order of their start.
  private final Ejection ejection;
  private long lastBegun;
  private long lastAnswered;
  private long lastBegunBeforeResponse;
  private long lastBegunBeforeEjection;

  InstanceLoad(ServiceBaseline baseline, boolean canEject) {
    this.baseline = baseline;
    this.canEject = canEject;
    this.ejection = new Ejection(baseline);
  }

  /** Returns the relative cost of one more call; at least {@link Loads#IDLE}. */
  double cost(long nowNanos) {
    if (baseline.isOverloaded()) {
      return Loads.IDLE;
    }
    double calls = 1 + outstanding + Math.rint(heldErrors(nowNanos));
    return calls * errorFactor() * durationFactor() * silenceFactor(nowNanos);
  }

  /** Returns how many times as often as the service's calls this instance's calls fail. */
  private double errorFactor() {
    double excess =
        errors.excessOver(baseline.errors, baseline.age(), ERROR_TOLERANCE, ERROR_ALLOWANCE);
    return 1 + excess / (baseline.errors.mean() + ERROR_TOLERANCE);
  }

  /** Returns how many times as long as the service's calls this instance's calls take. */
  private double durationFactor() {
    return Math.exp(
        durations.excessOver(
            baseline.durations, baseline.age(), DURATION_TOLERANCE, DURATION_ALLOWANCE));
  }

  /** Returns how many times as long as a long call this instance has owed a response. */
  private double silenceFactor(long nowNanos) {
    if (!isSilent || outstanding == 0) {
      return 1;
    }
    double factor = (nowNanos - silentSinceNanos) / baseline.longNanos();
    return Math.max(1, Math.min(factor, SILENCE_FACTOR_MAX));
  }

  private double heldErrors(long nowNanos) {
    if (heldErrors == 0) {
      return 0;
    }
    double elapsed = Math.max(0, nowNanos - heldSinceNanos);
    return heldErrors * Math.exp(-elapsed / (ERROR_HOLD * baseline.meanNanos()));
  }

  /** Returns the attempt's number. */
  synchronized long begin(long nowNanos) {
    if (!isSilent) {
      silentSinceNanos = nowNanos;
      isSilent = true;
    }
    outstanding = outstanding + 1;
    return ++lastBegun;
  }

  synchronized Change end(long attempt, CallOutcome outcome, long beganNanos, long nowNanos) {
    outstanding = outstanding - 1;
    if (outcome.isResponse()) {
      lastAnswered = Math.max(lastAnswered, attempt);
      lastBegunBeforeResponse = lastBegun;
      // A call that a later one has overtaken is merely long, and no sign of silence.
      isSilent = outstanding > 0 && lastAnswered < lastBegun;
      silentSinceNanos = nowNanos;
    }
    if (attempt <= lastBegunBeforeEjection) {
      return Change.NONE; // the calls that one fault hits together count once
    }
    if (outcome == CallOutcome.CANCELLED) {
      // A caller may enforce its timeout by cancelling. The call would have taken at least so long.
      long waitedNanos = nowNanos - beganNanos;
      if (attempt > lastBegunBeforeResponse && waitedNanos > baseline.longNanos()) {
        durations.add(ServiceBaseline.logOf(waitedNanos), baseline.age(), ServiceBaseline.WINDOW);
      }
      return Change.NONE;
    }
    isUnreachable = outcome == CallOutcome.CONNECT_FAILURE;
    addSample(outcome, nowNanos - beganNanos, nowNanos);
    Change change = canEject ? judge(attempt, outcome, nowNanos) : Change.NONE;
    if (change == Change.EJECTED) {
      lastBegunBeforeEjection = lastBegun;
    }
    return change;
  }

  private void addSample(CallOutcome outcome, long durationNanos, long nowNanos) {
    double error =
        switch (outcome) {
          case SUCCESS -> 0;
          case NO_RESPONSE -> NO_RESPONSE_WEIGHT;
          default -> 1;
        };
    baseline.addOutcome(error, nowNanos);
    errors.add(error, baseline.age(), ServiceBaseline.WINDOW);
    if (outcome == CallOutcome.NO_RESPONSE) {
      baseline.addNoResponse(durationNanos);
    }
    if (error > 0) {
      heldErrors = heldErrors(nowNanos) + 1;
      heldSinceNanos = nowNanos;
    } else {
      baseline.addSuccess(durationNanos);
      durations.add(ServiceBaseline.logOf(durationNanos), baseline.age(), ServiceBaseline.WINDOW);
    }
  }

  private Change judge(long attempt, CallOutcome outcome, long nowNanos) {
    return switch (outcome) {
      case SUCCESS, CLIENT_ERROR -> ejection.onWorking(nowNanos);
      case SERVER_ERROR -> ejection.onError(outstanding, nowNanos);
      case CONNECT_FAILURE -> ejection.onUnreachable(nowNanos);
      // A slow request must not eject one working instance after the other.
      case NO_RESPONSE ->
          attempt <= lastBegunBeforeResponse
              ? ejection.onError(outstanding, nowNanos)
              : ejection.onSilence(nowNanos);
      case CANCELLED -> Change.NONE;
    };
  }

  /** Returns the time until the instance returns; 0 if it is not ejected. */
  synchronized long ejectionLeftNanos(long nowNanos) {
    return ejection.leftNanos(nowNanos);
  }

  /** Returns whether the last call could not connect. */
  boolean isUnreachable() {
    return isUnreachable;
  }

  /** Ends an ejection early. */
  synchronized void readmit(long nowNanos) {
    ejection.readmit(nowNanos);
  }
}
