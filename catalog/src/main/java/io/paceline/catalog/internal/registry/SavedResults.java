package io.paceline.catalog.internal.registry;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The timers of script checks that a restart has restored without their commands, which are never
 * stored. A check with the same ID takes its timers over when the service files have been read. If
 * none does, the result still expires on time. Confined to the timer thread.
 */
final class SavedResults {
  private record Saved(CheckTimes times, long sinceNanos, CheckScheduler.Pending expiry) {}

  private record OfService(DefaultRegisteredService service, Map<String, Saved> byCheck) {}

  private final CheckScheduler scheduler;
  private final BiConsumer<String, CheckReport> onExpired;
  private final Map<String, OfService> byService = new HashMap<>();

  /**
   * Creates an empty table.
   *
   * @param onExpired receives a service's ID, and the result that replaces an expired one
   */
  SavedResults(CheckScheduler scheduler, BiConsumer<String, CheckReport> onExpired) {
    this.scheduler = scheduler;
    this.onExpired = onExpired;
  }

  /** Starts the timers of a restored service's results that no check has taken over. */
  void restore(DefaultRegisteredService service, Map<String, CheckTimes> times) {
    times.forEach(
        (id, timers) -> service.savedResult(id).ifPresent(result -> save(service, result, timers)));
  }

  private void save(DefaultRegisteredService service, CheckReport result, CheckTimes times) {
    CheckScheduler.Pending expiry =
        result.status() == HealthStatus.CRITICAL
            ? () -> {}
            : scheduler.schedule(
                MILLISECONDS.toNanos(times.validMillis()),
                () -> onExpired.accept(service.key(), StoredService.notChecked(result)));
    byService
        .computeIfAbsent(service.key(), _ -> new OfService(service, new HashMap<>()))
        .byCheck()
        .put(result.id(), new Saved(times, scheduler.nanoTime(), expiry));
  }

  /** Returns the current timers by check ID, or none if the service's ID has changed owners. */
  Map<String, CheckTimes> times(DefaultRegisteredService service, long epochMillis) {
    Map<String, CheckTimes> times = new HashMap<>();
    OfService known = byService.get(service.key());
    if (known != null && known.service().isContinuedBy(service)) {
      known.byCheck().forEach((id, saved) -> times.put(id, current(saved, epochMillis)));
    }
    return times;
  }

  private CheckTimes current(Saved saved, long epochMillis) {
    long passed = NANOSECONDS.toMillis(scheduler.nanoTime() - saved.sinceNanos());
    CheckTimes times = saved.times();
    return new CheckTimes(
        epochMillis, times.validMillis() - passed, times.criticalMillis() + passed);
  }

  /** Stops the timers of results that have gone or have a check again. */
  void onChange(String serviceId, Optional<DefaultRegisteredService> now) {
    OfService known = byService.get(serviceId);
    if (known == null) {
      return;
    }
    Optional<DefaultRegisteredService> continued = now.filter(known.service()::isContinuedBy);
    for (Map.Entry<String, Saved> saved : Map.copyOf(known.byCheck()).entrySet()) {
      if (continued.flatMap(service -> service.savedResult(saved.getKey())).isEmpty()) {
        saved.getValue().expiry().cancel();
        known.byCheck().remove(saved.getKey());
      }
    }
    if (known.byCheck().isEmpty()) {
      byService.remove(serviceId);
    }
  }
}
