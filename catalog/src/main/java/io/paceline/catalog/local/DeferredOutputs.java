package io.paceline.catalog.local;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Holds back results in which only the output changed (Consul: {@code check_update_interval}). An
 * output with a timestamp would otherwise cost a broadcast, and wake every watcher, at each run.
 * Belongs to the timer's thread.
 */
final class DeferredOutputs {
  static final Duration INTERVAL = Duration.ofMinutes(5);

  private final CheckTimer timer;
  private final Consumer<String> publish;
  private final Map<String, CheckTimer.Pending> byService = new HashMap<>();

  DeferredOutputs(CheckTimer timer, Consumer<String> publish) {
    this.timer = timer;
    this.publish = publish;
  }

  void defer(String serviceKey) {
    byService.computeIfAbsent(
        serviceKey, key -> timer.schedule(INTERVAL.toNanos(), () -> publish.accept(key)));
  }

  /** The service was published with its newest outputs, or removed. */
  void onPublished(String serviceKey) {
    Optional.ofNullable(byService.remove(serviceKey)).ifPresent(CheckTimer.Pending::cancel);
  }
}
