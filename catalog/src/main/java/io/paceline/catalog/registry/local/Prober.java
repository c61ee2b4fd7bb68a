package io.paceline.catalog.registry.local;

import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.probe.Probe;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Runs the network probes of a registry. The {@code probes} module implements it. */
@FunctionalInterface
public interface Prober extends AutoCloseable {
  /**
   * Probes once, without blocking the caller.
   *
   * @param timeout the time after which the caller cancels the run
   * @return a future for the result. A failure counts as critical. Canceling the future aborts the
   *     run and closes its socket
   */
  CompletableFuture<CheckResult> run(Probe probe, Duration timeout);

  /**
   * Holds an idle connection to the probe's target, to notice when the target's process exits (rule
   * S5). If the server merely closes the connection, a new one is opened.
   *
   * @param timeout the timeout for opening a connection
   * @return a future that completes when the watch ends, and never fails. Canceling it closes the
   *     connection
   */
  default CompletableFuture<WatchEnd> watch(Probe probe, Duration timeout) {
    return CompletableFuture.completedFuture(WatchEnd.UNSUITABLE);
  }

  /** Why a {@link #watch} has ended. */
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
