package io.paceline.catalog.internal.balancer;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.balancer.InstanceLoad.Identity;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to send a request to an instance. It counts as outstanding until it is ended. End it
 * as soon as the response starts to arrive, so that a long stream isn't mistaken for a hung
 * instance. This class only records outcomes; it never times out or aborts a request. Thread-safe.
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

  /** The maximum depth to search in an exception's cause chain, which may contain a cycle. */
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

    /** Returns the delivery state to assume for an HTTP request that may already have been sent. */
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

  /** Reports a transport failure and begins the next attempt if it is safe to retry. */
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
   * Like {@link #retryAfter}, for an exception thrown by an application-supplied function. A
   * connect failure from a nested call does not count against this instance.
   */
  Optional<CallAttempt> retryAfterFunction(IOException failure, Delivery delivery) {
    if (failure instanceof NoInstanceException || LastAttempt.marks(failure)) {
      close();
    }
    return retryAfter(failure, delivery);
  }

  /**
   * Begins a retry of an unsent request on an untried instance allowed by its {@link Routing}.
   *
   * @return the next attempt, or empty if this attempt did not end in a {@linkplain
   *     CallOutcome#CONNECT_FAILURE connect failure}, no suitable instance remains, or the retry
   *     budget is exhausted
   */
  public Optional<CallAttempt> retry() {
    return outcome == CallOutcome.CONNECT_FAILURE
        ? chosen.chooser().retry(this, chosen.routing())
        : Optional.empty();
  }

  /** Returns whether the call has already tried the instance, in this attempt or an earlier one. */
  public boolean hasTried(ServiceEntry instance) {
    Identity identity = Identity.of(instance);
    for (CallAttempt attempt = this; attempt != null; attempt = attempt.previous) {
      if (Identity.of(attempt.entry()).equals(identity)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the exception or any of its causes indicates a failure to connect. */
  public static boolean isConnectFailure(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .anyMatch(
            it ->
                it instanceof IOException e
                    && CallOutcome.ofFailure(e) == CallOutcome.CONNECT_FAILURE);
  }

  /**
   * A suppressed exception that marks a call's final connect failure and identifies the instance
   * involved.
   */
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
