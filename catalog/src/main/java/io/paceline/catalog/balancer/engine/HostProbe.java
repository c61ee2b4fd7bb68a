package io.paceline.catalog.balancer.engine;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Transport;
import io.paceline.catalog.registry.probe.PortProbe;
import io.paceline.catalog.registry.probe.PortProbe.Answer;
import io.paceline.common.concurrent.SharedThreads;
import java.net.Proxy;
import java.net.ProxySelector;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one caller knows about whether an instance's host answers: from responses, and from {@link
 * PortProbe}. Safe for use by many threads.
 */
final class HostProbe {
  /** How long a response or an answer counts as current, which limits the rate of probes. */
  private static final long VALID_NANOS = Duration.ofSeconds(1).toNanos();

  private final ServiceEntry instance;
  private final Supplier<Duration> timeout;

  private volatile long heardNanos = System.nanoTime() - VALID_NANOS;

  // Guarded by this.
  private @Nullable CompletableFuture<Answer> background;
  private long backgroundNanos;

  HostProbe(ServiceEntry instance, Supplier<Duration> timeout) {
    this.instance = instance;
    this.timeout = timeout;
  }

  /** Records that the host has just shown a sign of life. */
  void onHeard() {
    heardNanos = System.nanoTime();
  }

  boolean wasHeardRecently() {
    return System.nanoTime() - heardNanos < VALID_NANOS;
  }

  /** Returns whether probes are on, and the instance uses TCP: a firewall may drop it otherwise. */
  boolean isPossible() {
    return instance.instance().transport() == Transport.TCP && !timeout.get().isZero();
  }

  /** Returns whether the JVM's settings name a proxy for HTTP or HTTPS to the instance. */
  boolean hasDefaultProxy() {
    ProxySelector proxies = ProxySelector.getDefault();
    try {
      return proxies != null
          && Stream.of("http", "https")
              .flatMap(scheme -> proxies.select(instance.uri(scheme)).stream())
              .anyMatch(proxy -> proxy.type() != Proxy.Type.DIRECT);
    } catch (IllegalArgumentException e) {
      return false; // no URL can have this address
    }
  }

  /** Probes on this thread. */
  Answer probe() {
    Answer answer = PortProbe.probe(instance.socketAddress(), timeout.get());
    if (answer == Answer.ACCEPTED) {
      onHeard();
    }
    return answer;
  }

  /**
   * Returns whether a current probe got no answer, without blocking. If there is no current probe,
   * this starts one, which all waiting calls share.
   */
  synchronized boolean isKnownToBeSilent() {
    long now = System.nanoTime();
    if (background != null && !background.isDone()) {
      backgroundNanos = now;
      return false;
    }
    if (background == null || now - backgroundNanos >= VALID_NANOS) {
      background = CompletableFuture.supplyAsync(this::probe, SharedThreads.EXECUTOR);
      backgroundNanos = now;
      return false;
    }
    return !background.isCompletedExceptionally() && background.join() == Answer.NONE;
  }
}
