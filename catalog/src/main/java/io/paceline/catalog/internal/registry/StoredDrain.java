package io.paceline.catalog.internal.registry;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A drain from {@link RegistryTransaction#drainUntilRestart}, as it outlasts this process.
 *
 * <p>It is stored as one more timer of its service, under an ID that no check can have. A release
 * that does not know it ignores that timer. In the instance's own field, it would become a drain
 * that never ends.
 *
 * @param stopped whether a check has failed, so that the drain ends when the service recovers
 */
record StoredDrain(Instant until, boolean stopped) {
  private static final String TIMER_ID = "";

  /** Returns a service's drain, unless it has none or its time has run out. */
  static Optional<StoredDrain> of(StoredService service, long nowMillis) {
    return Optional.ofNullable(service.times().get(TIMER_ID))
        .filter(timer -> timer.at(nowMillis).validMillis() > 0)
        .map(
            timer ->
                new StoredDrain(
                    Instant.ofEpochMilli(timer.epochMillis() + timer.validMillis()),
                    timer.criticalMillis() > 0));
  }

  void addTo(Map<String, CheckTimes> times, long nowMillis) {
    times.put(
        TIMER_ID, new CheckTimes(nowMillis, until.toEpochMilli() - nowMillis, stopped ? 1 : 0));
  }
}
