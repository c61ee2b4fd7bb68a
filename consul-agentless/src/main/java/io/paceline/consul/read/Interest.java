package io.paceline.consul.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy.FixedExpiration;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The services that clients want: those that are watched, and those that were looked up recently.
 * Names are in lower case. Thread-safe.
 */
final class Interest {
  /** In place of a name: every service and node. No name in lower case equals it. */
  static final String ALL = "ALL";

  /** Far more than have a query each, so an evicted name is covered by the query for all. */
  private static final int LOOKUPS_MAX = 1_024;

  private final Map<String, Integer> watches = new ConcurrentHashMap<>();

  /** For each name, the wait for its first response. */
  private final Cache<String, CompletableFuture<Void>> lookups;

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
   * Records a lookup, and returns the wait for the name's first response.
   *
   * @param onFirst receives the wait if the name was not looked up recently
   */
  CompletableFuture<Void> onLookup(String name, Consumer<CompletableFuture<Void>> onFirst) {
    CompletableFuture<Void> known = lookups.getIfPresent(name);
    if (known != null) {
      return known;
    }
    CompletableFuture<Void> first = new CompletableFuture<>();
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

  /** A copy of the wanted names, which may include {@link #ALL}. */
  Set<String> names() {
    Set<String> names = new HashSet<>(watches.keySet());
    names.addAll(lookups.asMap().keySet());
    return names;
  }

  /** The waits by name. Iterating over them restarts no idle time. */
  Map<String, CompletableFuture<Void>> waits() {
    return Collections.unmodifiableMap(lookups.asMap());
  }
}
