package io.paceline.catalog.selection;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Transport;
import io.paceline.concurrent.SharedThreads;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an instance can be reached, by opening a TCP connection and resetting it, as
 * HAProxy's health check does. The kernels complete that handshake. So a busy instance, or a caller
 * that is still loading classes, is not mistaken for a silent host. Safe for use by many threads.
 */
final class HostProbe {
  /** How the instance's host answered. */
  enum Answer {
    ACCEPTED,
    /** The port is closed or is no TCP port, or there is no route to the address. */
    REFUSED,
    NONE
  }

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

  /** Probes on this thread. */
  Answer probe() {
    if (instance.instance().transport() != Transport.TCP) {
      return Answer.REFUSED; // a firewall may drop TCP to the port of a working instance
    }
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.setSoLinger(true, 0); // leaves no port in TIME_WAIT
      socket.connect(instance.socketAddress(), (int) timeout.get().toMillis());
      onHeard();
      return Answer.ACCEPTED;
    } catch (SocketTimeoutException e) {
      return Answer.NONE;
    } catch (IOException e) {
      return Answer.REFUSED;
    }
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
