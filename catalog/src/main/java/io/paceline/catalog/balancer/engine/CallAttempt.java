package io.paceline.catalog.balancer.engine;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.engine.InstanceLoad.Identity;
import io.paceline.catalog.registry.probe.PortProbe.Answer;
import io.paceline.common.concurrent.SharedThreads;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a call, at one instance. It counts as outstanding until it ends. End it when the
 * response begins, so that a long stream does not look like a stalled instance. Safe for use by
 * many threads.
 *
 * <pre>{@code
 * try (CallAttempt attempt = chosen.begin()) {
 *   attempt.end(call(attempt.entry()));
 * }
 * }</pre>
 *
 * <p>An attempt also keeps its call from waiting for a silent host, and from being executed twice.
 * Before you pass the request to a client library, call one of three methods:
 *
 * <ul>
 *   <li>{@link #watch}, if the client lets you run code after it has connected and before it writes
 *   <li>{@link #handOver}, if it does not, but makes at most one connection for the request
 *   <li>{@link #handOverWithoutRetry}, if it may follow a redirect or repeat the request
 * </ul>
 *
 * <p>Pass any failure of the client to {@link #fail}, and then ask for a {@link #retry()}.
 */
public final class CallAttempt implements AutoCloseable {
  /*
   * An attempt is either sent or given up, never both. markSent() and giveUp() race for this
   * object's lock. If giveUp() wins, markSent() returns false and the client writes nothing. That is
   * the proof which retry() requires, and it holds however late the first connection comes about.
   *
   * Time alone gives up no attempt, because a cold JVM can need a second for its first request. A
   * watched attempt that is still unsent only triggers a probe of the host, and the probe decides.
   */

  private static final Duration WATCH_INTERVAL = Duration.ofMillis(50);

  /** Limits the search through an exception's causes, which may form a cycle. */
  private static final int CAUSES_MAX = 8;

  private final Chosen chosen;
  private final long number;
  private final long beganNanos;
  private final @Nullable CallAttempt previous;
  private final AtomicBoolean isReported = new AtomicBoolean();

  // Guarded by this.
  private boolean isSent;
  private @Nullable CallOutcome outcome;
  private @Nullable Consumer<? super ConnectException> abort; // null unless it is being watched
  private @Nullable CompletableFuture<Void> nextLook;
  private @Nullable CallAttempt successor; // begun when this one was given up, until retry()

  private volatile boolean isRetryDenied;
  private volatile @Nullable Boolean isProxied; // null if the client does not tell

  /**
   * Begins an attempt.
   *
   * @param previous the attempt that this one retries
   */
  CallAttempt(Chosen chosen, long nowNanos, @Nullable CallAttempt previous) {
    this.chosen = chosen;
    this.number = chosen.load().begin(nowNanos);
    this.beganNanos = nowNanos;
    this.previous = previous;
  }

  /** Returns the instance to call. */
  public ServiceEntry entry() {
    return chosen.entry();
  }

  /**
   * Records whether the client reaches the instance through a proxy. If it does, the host is not
   * probed, because a direct connection would prove nothing. Without this call, the JVM's default
   * {@link java.net.ProxySelector} decides.
   */
  public void setProxied(boolean value) {
    isProxied = value;
  }

  /**
   * Watches the attempt until {@link #markSent} is called. It is given up if its host is silent or
   * its instance is no longer selected, provided that a retry is possible. It is also given up if
   * the service has no eligible instance left.
   *
   * @param onGivenUp makes the client stop waiting, and fail with the given exception. It runs at
   *     most once, on a thread of Paceline
   */
  public synchronized void watch(Consumer<? super ConnectException> onGivenUp) {
    requireNonNull(onGivenUp, "onGivenUp");
    if (!isSent && outcome == null) {
      stopWatching();
      abort = onGivenUp;
      lookLater();
    }
  }

  /**
   * Records that the client is about to write the request. From now on, the call is never retried.
   *
   * @return false if the attempt was given up. The request must then not be written
   */
  public synchronized boolean markSent() {
    stopWatching();
    isSent = outcome != CallOutcome.CONNECT_FAILURE;
    return isSent;
  }

  /** Returns whether the attempt was {@linkplain #markSent marked as sent}. */
  public synchronized boolean isSent() {
    return isSent;
  }

  /**
   * Prepares to pass the request to a client that cannot be watched. Unless the instance has
   * responded within the last second, this probes its host, and blocks for one round trip or until
   * the probe times out.
   *
   * @throws ConnectException if the attempt is given up, because the host is silent and there is
   *     another instance to try
   */
  public void handOver() throws ConnectException {
    stopWatching();
    if (!chosen.host().wasHeardRecently() && canProbe() && chosen.host().probe() == Answer.NONE) {
      giveUpIfReplaceable();
    }
    if (isGivenUp()) {
      throw unreachable();
    }
  }

  /**
   * Prepares to pass the request to a client whose failure will not tell whether it was sent. This
   * is the last chance to move the call, so it always probes the instance, and blocks meanwhile.
   * Then it {@linkplain #markSent marks the attempt as sent}.
   *
   * @throws ConnectException if the attempt is given up, because the instance accepts no connection
   *     and there is another one to try
   */
  public void handOverWithoutRetry() throws ConnectException {
    stopWatching();
    if (canProbe() && chosen.host().probe() != Answer.ACCEPTED) {
      giveUpIfReplaceable();
    }
    if (!markSent()) {
      throw unreachable();
    }
  }

  /**
   * Reports the outcome. Only the first report counts. A connect failure of an attempt that was
   * marked as sent counts as {@link CallOutcome#NO_RESPONSE}.
   */
  public void end(CallOutcome result) {
    requireNonNull(result, "result");
    takeSuccessor().ifPresent(CallAttempt::close); // the call has ended without it
    CallOutcome first;
    synchronized (this) {
      if (outcome != null) {
        return;
      }
      stopWatching();
      first = isSent && result == CallOutcome.CONNECT_FAILURE ? CallOutcome.NO_RESPONSE : result;
      outcome = first;
    }
    if (first.isResponse()) {
      chosen.host().onHeard();
    }
    report(first);
  }

  /**
   * Ends the attempt with a failure of the client, and decides whether the request was sent.
   *
   * <p>A watched attempt is unsent until it is marked, whatever the failure is. After {@link
   * #handOver}, it is unsent only if the failure or one of its causes is a failed TLS handshake, or
   * is {@linkplain CallOutcome#ofFailure a failure to connect} that a probe of the instance
   * confirms, if the instance can be probed. This method blocks for that probe.
   */
  public void fail(Throwable failure) {
    synchronized (this) {
      if (outcome != null) {
        return;
      }
    }
    IOException connectFailure = connectFailureIn(failure);
    if (isWatched()) {
      end(CallOutcome.CONNECT_FAILURE);
    } else if (connectFailure == null) {
      end(CallOutcome.NO_RESPONSE);
    } else if (connectFailure instanceof SSLException
        || (!isSent() && (!canProbe() || chosen.host().probe() != Answer.ACCEPTED))) {
      end(CallOutcome.CONNECT_FAILURE);
    } else {
      end(CallOutcome.CANCELLED); // a second connection failed, perhaps to a redirect's target
    }
  }

  /**
   * Reports a response with this HTTP status code. The chooser's {@linkplain
   * ServiceChooser.Builder#httpOutcomes setting} decides whether it is an error.
   */
  public void end(int httpStatus) {
    end(chosen.chooser().outcomeOf(httpStatus));
  }

  /** Ends the attempt as {@linkplain CallOutcome#CANCELLED cancelled}, unless it has ended. */
  @Override
  public void close() {
    end(CallOutcome.CANCELLED);
  }

  /**
   * Begins the call's next attempt, at an instance that it has not tried and that its {@link
   * Routing} allows.
   *
   * @return absent unless this attempt was given up or ended with a {@linkplain
   *     CallOutcome#CONNECT_FAILURE connect failure}, such an instance exists, and the service's
   *     retry budget allows it: 10 retries a second plus 20 % of the calls, over about 10 s
   */
  public Optional<CallAttempt> retry() {
    if (!isGivenUp()) {
      return Optional.empty();
    }
    return takeSuccessor().or(() -> chosen.chooser().retry(this, chosen.routing()));
  }

  /** Returns whether this attempt or an earlier one of the call went to the instance. */
  boolean hasTried(ServiceEntry instance) {
    Identity identity = Identity.of(instance);
    for (CallAttempt attempt = this; attempt != null; attempt = attempt.previous) {
      if (Identity.of(attempt.entry()).equals(identity)) {
        return true;
      }
    }
    return false;
  }

  private boolean canProbe() {
    return chosen.host().isPossible()
        && !requireNonNullElseGet(isProxied, chosen.host()::hasDefaultProxy);
  }

  private synchronized void lookLater() {
    if (abort != null) {
      nextLook = SharedThreads.completeAfter(WATCH_INTERVAL, new CompletableFuture<>(), null);
      nextLook.thenRun(this::look);
    }
  }

  private synchronized void stopWatching() {
    abort = null;
    if (nextLook != null) {
      nextLook.complete(null); // cancels its timer, without the cost of an exception
      nextLook = null;
    }
  }

  /** Runs periodically while a watched attempt is unsent. It ends when the catalog is closed. */
  private void look() {
    if (!isWatched()) {
      return;
    }
    Identity identity = Identity.of(entry());
    Selection selection = chosen.chooser().selection(chosen.routing());
    if (selection.isEmpty()) {
      abortIfWatched(chosen.chooser().noInstance(chosen.routing()), null);
    } else if (selection.entries().stream().map(Identity::of).noneMatch(identity::equals)) {
      reserveRetry().ifPresent(next -> abortIfWatched(withdrawn(), next));
    } else if (canProbe() && chosen.host().isKnownToBeSilent()) {
      report(CallOutcome.CONNECT_FAILURE);
      reserveRetry().ifPresent(next -> abortIfWatched(unreachable(), next));
    }
    lookLater();
  }

  private void abortIfWatched(ConnectException reason, @Nullable CallAttempt next) {
    Consumer<? super ConnectException> action;
    synchronized (this) {
      action = abort;
      if (action != null) {
        giveUp(next);
      }
    }
    if (action != null) {
      report(CallOutcome.CANCELLED); // a silent host has been reported already
      action.accept(reason);
    } else if (next != null) {
      next.close();
    }
  }

  /**
   * Gives the attempt up if it can be retried. The failure is reported first, because only the
   * ejection makes the instances of another zone eligible.
   */
  private void giveUpIfReplaceable() {
    report(CallOutcome.CONNECT_FAILURE);
    reserveRetry().filter(next -> !giveUp(next)).ifPresent(CallAttempt::close);
  }

  /**
   * Begins the next attempt before this one is given up. Without one, the call keeps waiting,
   * because its host may only have lost a packet. The retry budget is asked once.
   */
  private Optional<CallAttempt> reserveRetry() {
    if (isRetryDenied
        || chosen.chooser().selection(chosen.routing()).entries().stream()
            .allMatch(this::hasTried)) {
      return Optional.empty();
    }
    Optional<CallAttempt> next = chosen.chooser().retry(this, chosen.routing());
    isRetryDenied = next.isEmpty();
    return next;
  }

  /** Returns false if the attempt was sent or has ended. */
  private synchronized boolean giveUp(@Nullable CallAttempt next) {
    if (isSent || outcome != null) {
      return false;
    }
    stopWatching();
    outcome = CallOutcome.CONNECT_FAILURE;
    successor = next;
    return true;
  }

  private synchronized Optional<CallAttempt> takeSuccessor() {
    Optional<CallAttempt> next = Optional.ofNullable(successor);
    successor = null;
    return next;
  }

  private synchronized boolean isWatched() {
    return abort != null;
  }

  private synchronized boolean isGivenUp() {
    return outcome == CallOutcome.CONNECT_FAILURE;
  }

  private void report(CallOutcome result) {
    if (!isReported.getAndSet(true)) {
      chosen.chooser().onEnd(chosen, number, beganNanos, result);
    }
  }

  private ConnectException unreachable() {
    return new ConnectException("could not connect to " + target());
  }

  private ConnectException withdrawn() {
    return new ConnectException(target() + " was withdrawn before the call was sent");
  }

  private String target() {
    ServiceEntry entry = entry();
    return entry.instance().service() + " at " + HostAndPort.of(entry.address(), entry.port());
  }

  private static @Nullable IOException connectFailureIn(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      if (cause instanceof IOException e
          && CallOutcome.ofFailure(e) == CallOutcome.CONNECT_FAILURE) {
        return e;
      }
      cause = cause.getCause();
    }
    return null;
  }
}
