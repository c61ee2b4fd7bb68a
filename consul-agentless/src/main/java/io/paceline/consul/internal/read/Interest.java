package io.paceline.consul.internal.read;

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
 * Tracks the services that clients are watching or have recently looked up. Names are lowercase.
 * Thread-safe.
 */
final class Interest {
  /**
   * The key for the full-catalog query. {@link ConsulSource} never accepts it as a service name.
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
   * Records a lookup and returns whether the first response for this name is still pending.
   *
   * @param onFirst called with the name if it has not been looked up recently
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
   * Evicts matching names that have not been looked up within the given time. Watches are
   * unaffected.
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

  /**
   * Returns whether the name is being watched or was recently looked up. This call does not count
   * as a lookup.
   */
  boolean contains(String name) {
    return watches.containsKey(name) || lookups.policy().getIfPresentQuietly(name) != null;
  }

  void onWatch(String name) {
    watches.merge(name, 1, Integer::sum);
  }

  void onUnwatch(String name) {
    watches.computeIfPresent(name, (key, count) -> count == 1 ? null : count - 1);
  }

  /** Returns a snapshot of all tracked names, possibly including {@link #ALL}. */
  Set<String> names() {
    Set<String> names = new TreeSet<>(watches.keySet());
    names.addAll(lookups.asMap().keySet());
    return names;
  }

  /**
   * Marks a name as no longer pending, so that lookups stop waiting for it. This call does not
   * count as a lookup.
   *
   * @return whether a lookup may be waiting
   */
  boolean settle(String name) {
    AtomicBoolean pending = lookups.policy().getIfPresentQuietly(name);
    return pending != null && pending.getAndSet(false);
  }
}
