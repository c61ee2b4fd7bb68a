package io.paceline.catalog.internal.registry;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when check results are published and stored. Confined to the timer thread.
 *
 * <pre>
 * new status of a check:  publish at once -> store soon
 * new output of a check:  publish within 5 minutes -> store soon
 * same result again:      store its new deadline within a second, if that has moved notably
 * </pre>
 *
 * <p>Results are published before they are stored, because a full or slow disk must not hide that a
 * service is critical (rule R6).
 */
final class ResultWriter {
  private static final Logger log = LoggerFactory.getLogger(ResultWriter.class);

  /** The window for batching check results into a single disk write. */
  private static final Duration STORE_DELAY = Duration.ofMillis(100);

  /**
   * The minimum interval between disk writes for renewed check deadlines, regardless of how often
   * checks report.
   */
  private static final Duration RENEWAL_DELAY = Duration.ofSeconds(1);

  private static final Duration STORE_RETRY = Duration.ofSeconds(5);

  /**
   * How long to defer publishing a result when only its output has changed (Consul: {@code
   * check_update_interval}). Otherwise a check with a timestamp in its output would trigger a
   * broadcast and wake every watcher on each run.
   */
  private static final Duration OUTPUT_DELAY = Duration.ofMinutes(5);

  private final CheckScheduler scheduler;
  private final Consumer<String> publisher;
  private final BooleanSupplier tryWrite;
  private final Map<String, CheckScheduler.Pending> deferredOutputs = new HashMap<>();

  /** Whether results have been published but not stored yet. */
  private boolean unstored;

  /** Whether a write of renewed deadlines is scheduled. */
  private boolean renewalsDue;

  private boolean failureLogged;

  /**
   * Creates a writer with nothing to store.
   *
   * @param publisher publishes the current state of the service with the given ID
   * @param tryWrite starts the registry's next write, or returns false if one is in progress
   */
  ResultWriter(CheckScheduler scheduler, Consumer<String> publisher, BooleanSupplier tryWrite) {
    this.scheduler = scheduler;
    this.publisher = publisher;
    this.tryWrite = tryWrite;
  }

  // Events of checks.

  void onNewStatus(String serviceId) {
    publishAndStore(serviceId);
  }

  void onNewOutput(String serviceId) {
    deferredOutputs.computeIfAbsent(
        serviceId, id -> scheduler.schedule(OUTPUT_DELAY.toNanos(), () -> publishAndStore(id)));
  }

  void onRenewed() {
    if (!renewalsDue) {
      renewalsDue = true;
      scheduler.schedule(
          RENEWAL_DELAY.toNanos(),
          () -> {
            renewalsDue = false;
            storeIn(Duration.ZERO);
          });
    }
  }

  // Events of the registry. Each of its publications and writes includes the latest results.

  boolean hasUnstored() {
    return unstored;
  }

  void onPublished(List<String> serviceIds) {
    serviceIds.stream()
        .map(deferredOutputs::remove)
        .filter(Objects::nonNull)
        .forEach(CheckScheduler.Pending::cancel);
  }

  void onWriteStarted() {
    unstored = false;
  }

  void onWritten() {
    failureLogged = false;
  }

  /** Handles a write with results that was abandoned before it reached the disk. */
  void onWriteAbandoned() {
    storeIn(STORE_RETRY);
  }

  /** Handles a write with results that the disk did not accept. */
  void onWriteFailed(Throwable cause) {
    if (!failureLogged) {
      failureLogged = true;
      log.warn(
          "could not store the check results; retrying until the data directory is writable again: {}",
          cause.getMessage());
    }
    storeIn(STORE_RETRY);
  }

  private void publishAndStore(String serviceId) {
    publisher.accept(serviceId);
    storeIn(STORE_DELAY);
  }

  private void storeIn(Duration delay) {
    if (!unstored) {
      unstored = true;
      scheduler.schedule(delay.toNanos(), this::store);
    }
  }

  private void store() {
    if (!tryWrite.getAsBoolean() && unstored) {
      scheduler.schedule(STORE_DELAY.toNanos(), this::store);
    }
  }
}
