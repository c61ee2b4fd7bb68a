package io.paceline.catalog.local;

import io.paceline.catalog.probe.Probe;
import io.paceline.catalog.registry.CheckResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Runs the network probes of a registry. The module {@code probes} implements it. */
@FunctionalInterface
public interface Prober extends AutoCloseable {
  /**
   * Probes once, without blocking the caller.
   *
   * @param timeout after which the caller will cancel the run
   * @return a failure is a critical result; cancelling it ends the run and closes its socket
   */
  CompletableFuture<CheckResult> run(Probe probe, Duration timeout);

  /** Ends the prober's threads, if it has any. Idempotent. */
  @Override
  default void close() {}
}
