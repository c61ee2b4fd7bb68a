package io.paceline.catalog.internal.registry;

import io.paceline.catalog.internal.probe.Probe;
import io.paceline.catalog.registry.CheckResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Runs network probes for a registry. Implemented by the {@code probes} module. */
@FunctionalInterface
public interface Prober extends AutoCloseable {
  /**
   * Runs a single probe asynchronously.
   *
   * @param timeout how long the caller will wait before canceling the probe
   * @return the future result. A failed future counts as critical. Canceling the future aborts the
   *     probe and closes its socket
   */
  CompletableFuture<CheckResult> run(Probe probe, Duration timeout);

  /**
   * Keeps an idle connection open to detect when the target process exits (rule S5). Reconnects if
   * the server closes the connection but is still running.
   *
   * @param timeout the connect timeout
   * @return a future that completes when the watch ends. It never fails. Canceling it closes the
   *     connection
   */
  default CompletableFuture<WatchEnd> watch(Probe probe, Duration timeout) {
    return CompletableFuture.completedFuture(WatchEnd.UNSUITABLE);
  }

  /** The reason a {@link #watch} ended. */
  enum WatchEnd {
    /** The connection was closed, and the server did not accept another one. */
    LOST,
    /**
     * The server does not keep idle connections, or cannot serve other clients while one connection
     * is open.
     */
    UNSUITABLE
  }

  /** Stops the prober's threads, if it has any. Idempotent. */
  @Override
  default void close() {}
}
