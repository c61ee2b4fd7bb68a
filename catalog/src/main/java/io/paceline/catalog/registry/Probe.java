package io.paceline.catalog.registry;

/** Tests the health of a service. Runs on a worker thread and may block. */
@FunctionalInterface
public interface Probe extends CheckSource {
  /**
   * Probes once. An exception is a critical result.
   *
   * @param run provides the timeout and cancellation
   */
  CheckResult execute(ProbeRun run) throws Exception;
}
