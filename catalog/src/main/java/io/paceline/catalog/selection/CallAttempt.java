package io.paceline.catalog.selection;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.selection.InstanceLoad.Identity;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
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
 */
public final class CallAttempt implements AutoCloseable {
  private final Chosen chosen;
  private final long number;
  private final @Nullable CallAttempt previous;
  private final AtomicReference<@Nullable CallOutcome> outcome = new AtomicReference<>();

  /**
   * @param number the position among the instance's attempts
   * @param previous the attempt that this one retries
   */
  CallAttempt(Chosen chosen, long number, @Nullable CallAttempt previous) {
    this.chosen = chosen;
    this.number = number;
    this.previous = previous;
  }

  /** The instance to call. */
  public ServiceEntry entry() {
    return chosen.entry();
  }

  /** Reports the outcome. Only the first report counts. */
  public void end(CallOutcome result) {
    if (outcome.compareAndSet(null, requireNonNull(result, "result"))) {
      chosen.chooser().onEnd(chosen, number, result);
    }
  }

  /** Ends the attempt as {@linkplain CallOutcome#CANCELLED cancelled}, unless it has ended. */
  @Override
  public void close() {
    end(CallOutcome.CANCELLED);
  }

  /**
   * Begins the call's next attempt, at an instance that it has not tried.
   *
   * @return absent unless this attempt ended with a {@linkplain CallOutcome#CONNECT_FAILURE connect
   *     failure}, such an instance exists, and the service's retry budget allows it: 10 retries a
   *     second plus 20 % of the calls, over about 10 s
   */
  public Optional<CallAttempt> retry() {
    return retry("");
  }

  /** Like {@link #retry()}, for a request with a key; see {@link Strategy#rendezvousHash}. */
  public Optional<CallAttempt> retry(String key) {
    return outcome.get() == CallOutcome.CONNECT_FAILURE
        ? chosen.chooser().retry(this, key)
        : Optional.empty();
  }

  /** Whether this attempt or an earlier one of the call went to the instance. */
  boolean hasTried(ServiceEntry instance) {
    Identity identity = Identity.of(instance);
    for (CallAttempt attempt = this; attempt != null; attempt = attempt.previous) {
      if (Identity.of(attempt.entry()).equals(identity)) {
        return true;
      }
    }
    return false;
  }
}
