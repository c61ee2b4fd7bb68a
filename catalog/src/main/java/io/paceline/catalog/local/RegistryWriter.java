package io.paceline.catalog.local;

import io.paceline.concurrent.Futures;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a registry, one write at a time. Changes that arrive during a write share the next one.
 * Belongs to the timer's thread.
 */
final class RegistryWriter {
  private static final Logger LOG = LoggerFactory.getLogger(RegistryWriter.class);

  /** Results that arrive within this time are stored together. */
  private static final long RESULTS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long CLOSE_SECONDS = 2;
  private static final int TOGETHER_MAX = 1 << 14;
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final String nodeName;
  private final RegistryOwner owner;
  private final CheckTimer timer;
  private final LongSupplier epochMillis;
  private final Supplier<RegistryState> state;
  private final Consumer<RegistryBatch> commit;

  private final Deque<RegistryChange<?>> waiting = new ArrayDeque<>();
  private @Nullable RegistryBatch storing;

  /** How many changes are stored together: fewer for a while after one that broke a limit. */
  private int togetherMax = TOGETHER_MAX;

  /** Results were published that are not stored. */
  private boolean behind;

  private boolean storeFails;

  /** An output has changed, which is not worth a write of its own. */
  private boolean outputsBehind;

  /**
   * @param commit gets each batch that was stored
   */
  RegistryWriter(
      String nodeName,
      RegistryOwner owner,
      CheckTimer timer,
      LongSupplier epochMillis,
      Supplier<RegistryState> state,
      Consumer<RegistryBatch> commit) {
    this.nodeName = nodeName;
    this.owner = owner;
    this.timer = timer;
    this.epochMillis = epochMillis;
    this.state = state;
    this.commit = commit;
  }

  void add(RegistryChange<?> change) {
    waiting.addLast(change);
    storeNext();
  }

  void storeResultsSoon() {
    storeResultsIn(RESULTS_NANOS);
  }

  void storeResultsAtClose() {
    outputsBehind = true;
  }

  private void storeNext() {
    if (storing != null || (waiting.isEmpty() && !behind)) {
      return;
    }
    RegistryBatch batch = new RegistryBatch(nodeName, epochMillis, state.get(), behind);
    for (int i = 0; i < togetherMax && !waiting.isEmpty(); i++) {
      batch.add(waiting.removeFirst());
    }
    storing = batch;
    behind = false;
    stored(batch).whenComplete((ok, failure) -> timer.execute(() -> onStored(batch, failure)));
  }

  private CompletableFuture<Void> stored(RegistryBatch batch) {
    RegistryState next = batch.next();
    List<String> changed = batch.modified();
    if (changed.isEmpty()) {
      return batch.withResults() ? owner.store(Collections.unmodifiableMap(next.services())) : DONE;
    }
    return owner
        .requireRoom(next.shown(changed), next.removed(changed))
        .thenCompose(ok -> owner.store(Collections.unmodifiableMap(next.services())));
  }

  private void onStored(RegistryBatch batch, @Nullable Throwable failure) {
    storing = null;
    if (failure == null) {
      storeFails = false;
      togetherMax = Math.min(2 * togetherMax, TOGETHER_MAX);
      commit.accept(batch);
    } else {
      onNotStored(batch, Futures.unwrap(failure));
    }
    if (!waiting.isEmpty()) {
      storeNext();
    }
  }

  private void onNotStored(RegistryBatch batch, Throwable cause) {
    int size = batch.accepted().size();
    if (cause instanceof IllegalArgumentException && size > 1) {
      togetherMax = size / 2; // to find the change that breaks a limit
      for (int i = size - 1; i >= 0; i--) {
        waiting.addFirst(batch.accepted().get(i));
      }
    } else {
      batch.fail(cause);
    }
    if (batch.withResults()) {
      if (!storeFails && !(cause instanceof IllegalArgumentException)) {
        storeFails = true;
        LOG.warn("could not store the results of checks; retrying: {}", cause.getMessage());
      }
      storeResultsIn(RETRY_NANOS);
    }
  }

  private void storeResultsIn(long delayNanos) {
    if (!behind) {
      behind = true;
      timer.schedule(delayNanos, this::storeResults);
    }
  }

  private void storeResults() {
    if (storing == null) {
      storeNext();
    } else if (behind) {
      timer.schedule(RESULTS_NANOS, this::storeResults);
    }
  }

  /**
   * Stores the last results, after the timer's thread has ended. It also overwrites a batch that is
   * being stored: its callers get an error, so it must not be there after a restart.
   */
  void close() {
    if (behind || outputsBehind || storing != null) {
      behind = false;
      outputsBehind = false;
      storing = null;
      owner
          .store(Collections.unmodifiableMap(state.get().services()))
          .orTimeout(CLOSE_SECONDS, TimeUnit.SECONDS)
          .exceptionally(
              failure -> {
                LOG.warn("could not store the last results of checks", Futures.unwrap(failure));
                return null;
              })
          .join();
    }
  }
}
