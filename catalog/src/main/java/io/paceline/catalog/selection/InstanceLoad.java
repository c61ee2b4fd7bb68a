package io.paceline.catalog.selection;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import java.time.Instant;
import java.util.Optional;

/**
 * What one caller has observed of one instance: its outstanding calls, and whether it is ejected
 * (Envoy: outlier detection; Finagle: failure accrual). Safe for use by many threads.
 */
final class InstanceLoad {
  /*
   * The cost is the number of outstanding calls, as in Envoy's and Finagle's default balancers,
   * times a factor that grows while none of them is answered. The count alone lets a frozen
   * instance collect as many calls as the busiest burst puts on a working one. With the factor it
   * gets hardly any after some 10 ms, long before a timeout.
   *
   * Past latency is no part of the cost. An estimate of it is corrected only by further calls, so
   * it starves an instance whose first call was slow, as that of every JVM is.
   */

  /** Each such period without a response adds the outstanding calls to the cost once more. */
  private static final double SILENCE_STEP_NANOS = MILLISECONDS.toNanos(10);

  /** Bounded, so that one long poll does not keep calls away while the others are overloaded. */
  private static final long SILENCE_NANOS_MAX = SECONDS.toNanos(1);

  private static final int ERRORS_IN_A_ROW_MAX = 5;
  private static final long EJECTION_NANOS_MIN = SECONDS.toNanos(5);
  private static final long EJECTION_NANOS_MAX = SECONDS.toNanos(60);

  /** What an observation is about. An instance that has restarted differs in one of these. */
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

  /** The effect of an outcome on the ejection. */
  enum Change {
    NONE,
    EJECTED,
    RETURNED
  }

  // Written under the lock, read without: a mix is a slightly wrong cost.
  private volatile int outstanding;
  private volatile long silentSinceNanos;

  // Guarded by this. Attempts are numbered from 1 in the order of their start.
  private boolean isSilent;
  private long lastBegun;
  private long lastAnswered;
  private int errorsInARow;

  private long lastBegunBeforeEjection;
  private long ejectedAtNanos;
  private long ejectionNanos; // 0 if a call has succeeded since the last ejection

  /** Returns the attempt's number. */
  synchronized long begin(long nowNanos) {
    if (!isSilent) {
      isSilent = true;
      silentSinceNanos = nowNanos;
    }
    outstanding = outstanding + 1;
    return ++lastBegun;
  }

  synchronized Change end(long attempt, CallOutcome outcome, long nowNanos) {
    outstanding = outstanding - 1;
    if (outcome == CallOutcome.SUCCESS || outcome == CallOutcome.SERVER_ERROR) {
      lastAnswered = Math.max(lastAnswered, attempt);
      isSilent = outstanding > 0;
      silentSinceNanos = nowNanos;
    }
    if (attempt <= lastBegunBeforeEjection) {
      return Change.NONE; // the calls that one fault hits together count once
    }
    return switch (outcome) {
      case SUCCESS -> onSuccess(nowNanos);
      case SERVER_ERROR -> onError(nowNanos);
      case CONNECT_FAILURE -> eject(nowNanos);
      // A slow request must not eject one working instance after the other.
      case NO_RESPONSE -> lastAnswered > attempt ? onError(nowNanos) : eject(nowNanos);
      case CANCELLED -> Change.NONE;
    };
  }

  double cost(long nowNanos) {
    long silence = Math.max(0, Math.min(nowNanos - silentSinceNanos, SILENCE_NANOS_MAX));
    return outstanding * (1 + silence / SILENCE_STEP_NANOS);
  }

  /** The time until the instance returns; 0 if it is not ejected. */
  synchronized long ejectionLeftNanos(long nowNanos) {
    return ejectionNanos == 0 ? 0 : Math.max(0, ejectionNanos - (nowNanos - ejectedAtNanos));
  }

  /** Ends an ejection early. The next one is as long as it would have been. */
  synchronized void readmit(long nowNanos) {
    ejectedAtNanos = nowNanos - ejectionNanos;
  }

  /** An ejected instance is called, and can succeed, while all instances are ejected. */
  private Change onSuccess(long nowNanos) {
    boolean wasEjected = ejectionLeftNanos(nowNanos) > 0;
    errorsInARow = 0;
    ejectionNanos = 0;
    return wasEjected ? Change.RETURNED : Change.NONE;
  }

  private Change onError(long nowNanos) {
    errorsInARow = Math.min(errorsInARow + 1, ERRORS_IN_A_ROW_MAX);
    return errorsInARow == ERRORS_IN_A_ROW_MAX ? eject(nowNanos) : Change.NONE;
  }

  private Change eject(long nowNanos) {
    if (ejectionLeftNanos(nowNanos) > 0) {
      return Change.NONE;
    }
    lastBegunBeforeEjection = lastBegun;
    ejectedAtNanos = nowNanos;
    ejectionNanos = Math.max(EJECTION_NANOS_MIN, Math.min(2 * ejectionNanos, EJECTION_NANOS_MAX));
    return Change.EJECTED;
  }
}
