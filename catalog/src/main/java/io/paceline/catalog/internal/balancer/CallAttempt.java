package io.paceline.catalog.internal.balancer;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.internal.balancer.InstanceLoad.Identity;
import io.paceline.common.internal.concurrent.SharedThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link Attempt}. Thread-safe. */
public final class CallAttempt implements Attempt {
  /**
   * The retry limit for a request that may have been sent. Without it, one redirect to a dead host
   * would end up ejecting every instance.
   */
  private static final int MAX_UNPROVEN_RETRIES = 3;

  /**
   * The suppressed exceptions that name the instance of a call's final connect failure. They have
   * no type of their own to be recognized by, because a stack trace should show only public types.
   */
  private static final Set<Throwable> LAST_ATTEMPT_NOTES =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private final ChosenEntry chosen;
  private final InstanceLoad.Call call;
  private final @Nullable CallAttempt previous;
  private final int retries;
  private volatile @Nullable CallOutcome outcome; // written once, under the lock

  CallAttempt(ChosenEntry chosen, long nowNanos, @Nullable CallAttempt previous) {
    this.chosen = chosen;
    this.call = chosen.load().begin(nowNanos);
    this.previous = previous;
    this.retries = previous == null ? 0 : previous.retries + 1;
  }

  @Override
  public ServiceEntry entry() {
    return chosen.entry();
  }

  @Override
  public CompletableFuture<InetAddress> resolve() {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return InetAddress.getByName(entry().address());
          } catch (UnknownHostException e) {
            throw new CompletionException(e);
          }
        },
        SharedThreads.EXECUTOR);
  }

  @Override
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

  @Override
  public void end(int httpStatus) {
    end(chosen.chooser().outcomeOf(httpStatus));
  }

  @Override
  public void close() {
    end(CallOutcome.CANCELLED);
  }

  @Override
  public Optional<Attempt> retry(Throwable failure, Delivery delivery) {
    CallOutcome result = CallOutcome.ofFailure(failure);
    end(result);
    boolean isSafe =
        delivery == Delivery.UNSENT
            || (delivery == Delivery.IDEMPOTENT && retries < MAX_UNPROVEN_RETRIES);
    Optional<Attempt> next = isSafe ? retry().map(Attempt.class::cast) : Optional.empty();
    if (next.isEmpty() && result == CallOutcome.CONNECT_FAILURE && !namesLastAttempt(failure)) {
      IOException note = new IOException("the last attempt went to " + this);
      LAST_ATTEMPT_NOTES.add(note);
      failure.addSuppressed(note);
    }
    return next;
  }

  /**
   * Like {@link #retry}, for an exception thrown by an application-supplied function. A connect
   * failure from a nested call does not count against this instance.
   */
  static Optional<Attempt> retryFailedFunction(
      Attempt attempt, IOException failure, Delivery delivery) {
    if (failure instanceof NoInstanceException || namesLastAttempt(failure)) {
      attempt.close();
    }
    return attempt.retry(failure, delivery);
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

  /** Returns whether a call has already ended with this connect failure. */
  private static boolean namesLastAttempt(Throwable failure) {
    return Stream.of(failure.getSuppressed()).anyMatch(LAST_ATTEMPT_NOTES::contains);
  }

  @Override
  public String toString() {
    return entry().instance().service()
        + " at "
        + HostAndPort.of(entry().address(), entry().port());
  }
}
