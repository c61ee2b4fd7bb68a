package io.paceline.consul.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy.FixedExpiration;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The services that clients want: those that are watched, and those that were looked up recently.
 * Names are in lower case. Thread-safe.
 */
final class Interest {
  /**
   * The key of the query for all services. {@link ConsulSource} never accepts it as a service name.
   */
  static final String ALL = "*";

  /**
   * Caps the tracked names, because DNS clients can query any name. An evicted name is reloaded on
   * its next lookup.
   */
  private static final int LOOKUPS_MAX = 4_096;

  private final Map<String, Integer> watches = new ConcurrentHashMap<>();

  /** Maps each recently looked-up name to whether its first response is pending. */
  private final Cache<String, AtomicBoolean> lookups;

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
   * Records a lookup, and returns whether the name's first response is pending.
   *
   * @param onFirst receives the name if it was not looked up recently
   */
  boolean onLookup(String name, Consumer<String> onFirst) {
    AtomicBoolean known = lookups.getIfPresent(name);
    if (known != null) {
      return known.get();
    }
    if (!canFollow(name)) {
      return false;
    }
    known = lookups.asMap().putIfAbsent(name, new AtomicBoolean(true));
    if (known != null) {
      return known.get();
    }
    onFirst.accept(name);
    return true;
  }

  /**
   * Forgets the lookups of the matching names that have been idle for the given time. Watches are
   * kept.
   */
  void forget(Predicate<String> names, Duration idle) {
    FixedExpiration<String, ?> expiry = lookups.policy().expireAfterAccess().orElseThrow();
    for (String name : lookups.asMap().keySet()) {
      if (expiry.ageOf(name).orElse(Duration.ZERO).compareTo(idle) >= 0 && names.test(name)) {
        lookups.invalidate(name);
      }
    }
  }

  static boolean canFollow(String name) {
    return name.equals(ALL) || OneService.canRead(name);
  }

  /** Returns whether the name is wanted. This call does not count as a lookup. */
  boolean contains(String name) {
    return watches.containsKey(name) || lookups.policy().getIfPresentQuietly(name) != null;
  }

  void onWatch(String name) {
    watches.merge(name, 1, Integer::sum);
  }

  void onUnwatch(String name) {
    watches.computeIfPresent(name, (key, count) -> count == 1 ? null : count - 1);
  }

  /** Returns a copy of the wanted names, which may include {@link #ALL}. */
  Set<String> names() {
    Set<String> names = new TreeSet<>(watches.keySet());
    names.addAll(lookups.asMap().keySet());
    return names;
  }

  /**
   * Records that lookups of a name need not wait any longer. This call does not count as a lookup.
   *
   * @return whether a lookup may be waiting
   */
  boolean settle(String name) {
    AtomicBoolean pending = lookups.policy().getIfPresentQuietly(name);
    return pending != null && pending.getAndSet(false);
  }
}
