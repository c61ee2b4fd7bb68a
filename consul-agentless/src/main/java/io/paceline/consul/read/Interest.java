package io.paceline.consul.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy.FixedExpiration;
import io.paceline.catalog.source.ExpectedAnswer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The services that clients want: those that are watched, and those that were looked up recently.
 * Names are in lower case. Thread-safe.
 */
final class Interest {
  /** Far more than have a query each, so an evicted name is covered by the query for all. */
  private static final int LOOKUPS_MAX = 1_024;

  private final Map<String, Integer> watches = new ConcurrentHashMap<>();

  /** For each name, its first response. */
  private final Cache<String, ExpectedAnswer> lookups;

  Interest(Duration idle, LongSupplier nanoTime) {
    lookups =
        Caffeine.newBuilder()
            .expireAfterAccess(idle)
            .maximumSize(LOOKUPS_MAX)
            .ticker(nanoTime::getAsLong)
            .executor(Runnable::run)
            .build();
  }

  /**
   * Records a lookup, and returns the name's first response.
   *
   * @param onFirst receives that response if the name was not looked up recently
   */
  ExpectedAnswer onLookup(String name, Consumer<ExpectedAnswer> onFirst) {
    ExpectedAnswer known = lookups.getIfPresent(name);
    if (known != null) {
      return known;
    }
    ExpectedAnswer first = new ExpectedAnswer();
    known = lookups.asMap().putIfAbsent(name, first);
    if (known != null) {
      return known;
    }
    onFirst.accept(first);
    return first;
  }

  /** Forgets the lookups of those names that have been idle for this long. Watches stay. */
  void forget(Predicate<String> names, Duration idle) {
    FixedExpiration<String, ?> expiry = lookups.policy().expireAfterAccess().orElseThrow();
    for (String name : lookups.asMap().keySet()) {
      if (expiry.ageOf(name).orElse(Duration.ZERO).compareTo(idle) >= 0 && names.test(name)) {
        lookups.invalidate(name);
      }
    }
  }

  void onWatch(String name) {
    watches.merge(name, 1, Integer::sum);
  }

  void onUnwatch(String name) {
    watches.computeIfPresent(name, (key, count) -> count == 1 ? null : count - 1);
  }

  /** A copy of the wanted names, which may include {@code CatalogSource.ALL}. */
  Set<String> names() {
    Set<String> names = new HashSet<>(watches.keySet());
    names.addAll(lookups.asMap().keySet());
    return names;
  }

  /** The first responses by name. Iterating over them restarts no idle time. */
  Map<String, ExpectedAnswer> firstResponses() {
    return Collections.unmodifiableMap(lookups.asMap());
  }
}
