package io.paceline.kubernetes;

import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.ratelimit.TokenBucket;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The kubelet on this agent's node. If it is already down when the agent stops, the whole node is
 * shutting down. A kubelet that has never responded is not considered down, because it may be
 * listening on another port. Thread-safe.
 */
final class OwnKubelet {
  private final Supplier<Optional<String>> address;
  private final Predicate<String> runsAt;
  private final TokenBucket probes; // guarded by this
  private volatile boolean hasResponded;

  OwnKubelet(Supplier<Optional<String>> address, Predicate<String> runsAt, Duration retry) {
    this.address = address;
    this.runsAt = runsAt;
    this.probes = TokenBucket.onePer(retry);
  }

  /**
   * Probes the kubelet in the background. Does nothing if the kubelet has ever responded, or if it
   * was probed recently.
   */
  synchronized void probeIfDue() {
    Optional<String> known = address.get();
    if (!hasResponded && known.isPresent() && probes.tryTake(System.nanoTime())) {
      OwnedThreads.daemon("paceline-pods-probe", () -> probe(known.get())).start();
    }
  }

  private void probe(String at) {
    if (runsAt.test(at)) {
      hasResponded = true;
    }
  }

  /** Returns whether the kubelet has stopped responding. This call blocks. */
  boolean hasEnded() {
    return hasResponded && address.get().filter(runsAt.negate()).isPresent();
  }
}
