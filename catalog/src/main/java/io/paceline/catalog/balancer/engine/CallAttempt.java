package io.paceline.catalog.balancer.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.engine.InstanceLoad.Identity;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to send a request to an instance. It counts as outstanding until it ends. End it when
 * the response begins, so that a long stream does not look like a hung instance. An attempt only
 * observes: it has no timer, and never aborts a request. Thread-safe.
 */
public final class CallAttempt implements AutoCloseable {
  /** The idempotent HTTP methods (RFC 9110, section 9.2.2). */
  private static final Set<String> IDEMPOTENT_METHODS =
      Set.of("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE");

  /**
   * The retry limit for a request that may have been sent. Without it, one redirect to a dead host
   * would end up ejecting every instance.
   */
  private static final int UNPROVEN_RETRIES_MAX = 3;

  /** Limits the search through an exception's causes, which may form a cycle. */
  private static final int CAUSES_MAX = 8;

  /**
   * What the client knows about a failed request. A connect failure alone does not prove that
   * nothing was sent, because the failure may follow a redirect, an authentication challenge or the
   * client's own retry.
   */
  public enum Delivery {
    /** The client has written nothing. A connect failure is retried. */
    UNSENT,
    /** The request may have been sent, but is idempotent. A connect failure is retried. */
    IDEMPOTENT,
    /** The request may have been executed, and is never retried. */
    MAYBE_SENT;

    /** Returns the delivery of an HTTP request that is not known to be unsent. */
    public static Delivery ofMethod(String method) {
      return IDEMPOTENT_METHODS.contains(method) ? IDEMPOTENT : MAYBE_SENT;
    }
  }

  private final Chosen chosen;
  private final InstanceLoad.Call call;
  private final @Nullable CallAttempt previous;
  private final int retries;
  private volatile @Nullable CallOutcome outcome; // written once, under the lock

  CallAttempt(Chosen chosen, long nowNanos, @Nullable CallAttempt previous) {
    this.chosen = chosen;
    this.call = chosen.load().begin(nowNanos);
    this.previous = previous;
    this.retries = previous == null ? 0 : previous.retries + 1;
  }

  /** Returns the instance to call. */
  public ServiceEntry entry() {
    return chosen.entry();
  }

  /** Reports the outcome. Only the first report counts. */
  public void end(CallOutcome result) {
    requireNonNull(result, "result");
    synchronized (this) {
      if (outcome != null) {
        return;
      }
      outcome = result;
    }
    chosen.chooser().onEnd(chosen, call, result);
  }

  /**
   * Reports a response with this HTTP status code. The chooser's {@linkplain
   * ServiceChooser.Builder#httpOutcomes setting} decides whether it is an error.
   */
  public void end(int httpStatus) {
    end(chosen.chooser().outcomeOf(httpStatus));
  }

  /**
   * Ends the attempt as {@linkplain CallOutcome#CANCELLED cancelled}, unless it has already ended.
   */
  @Override
  public void close() {
    end(CallOutcome.CANCELLED);
  }

  /**
   * Reports a failure of the client's transport, and begins the next attempt if a retry is safe.
   */
  public Optional<CallAttempt> retryAfter(Throwable failure, Delivery delivery) {
    end(isConnectFailure(failure) ? CallOutcome.CONNECT_FAILURE : CallOutcome.NO_RESPONSE);
    boolean isSafe =
        delivery == Delivery.UNSENT
            || (delivery == Delivery.IDEMPOTENT && retries < UNPROVEN_RETRIES_MAX);
    Optional<CallAttempt> next = isSafe ? retry() : Optional.empty();
    if (next.isEmpty() && isConnectFailure(failure) && !LastAttempt.marks(failure)) {
      failure.addSuppressed(new LastAttempt(this));
    }
    return next;
  }

  /**
   * Like {@link #retryAfter}, for an application's function. The connect failure of a nested call
   * says nothing about this instance.
   */
  Optional<CallAttempt> retryAfterFunction(IOException failure, Delivery delivery) {
    if (failure instanceof NoInstanceException || LastAttempt.marks(failure)) {
      close();
    }
    return retryAfter(failure, delivery);
  }

  /**
   * Begins the next attempt of an unsent request, on an untried instance that the request's {@link
   * Routing} allows.
   *
   * @return the next attempt, which is present only if this attempt ended with a {@linkplain
   *     CallOutcome#CONNECT_FAILURE connect failure}, such an instance exists, and the retry budget
   *     allows a retry
   */
  public Optional<CallAttempt> retry() {
    return outcome == CallOutcome.CONNECT_FAILURE
        ? chosen.chooser().retry(this, chosen.routing())
        : Optional.empty();
  }

  /** Returns whether this attempt or an earlier one of the call went to the instance. */
  public boolean hasTried(ServiceEntry instance) {
    Identity identity = Identity.of(instance);
    for (CallAttempt attempt = this; attempt != null; attempt = attempt.previous) {
      if (Identity.of(attempt.entry()).equals(identity)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the failure or one of its causes says that a connection could not be made. */
  public static boolean isConnectFailure(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .anyMatch(
            it ->
                it instanceof IOException e
                    && CallOutcome.ofFailure(e) == CallOutcome.CONNECT_FAILURE);
  }

  /** Marks a connect failure that has ended a call, and says which instance it came from. */
  private static final class LastAttempt extends IOException {
    private static final long serialVersionUID = 1;

    LastAttempt(CallAttempt attempt) {
      super("the last attempt went to " + attempt);
    }

    static boolean marks(Throwable failure) {
      return Stream.of(failure.getSuppressed()).anyMatch(LastAttempt.class::isInstance);
    }
  }

  @Override
  public String toString() {
    return entry().instance().service()
        + " at "
        + HostAndPort.of(entry().address(), entry().port());
  }
}
