package io.paceline.consul.internal.read;

import static java.util.Comparator.comparingLong;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the services that clients are watching or have recently looked up. Names are lowercase.
 * Thread-safe.
 */
final class ServicesInUse {
  /**
   * The key for the full-catalog query. {@link ConsulSource} never accepts it as a service name.
   */
  static final String ALL = "*";

  /**
   * Caps the tracked names, because DNS clients can query any name. An evicted name is reloaded on
   * its next lookup.
   */
  static final int MAX_LOOKUPS = 4_096;

  /** Names are evicted in batches, because ranking them takes a pass over all of them. */
  private static final int EVICTED_AT_ONCE = MAX_LOOKUPS / 8;

  /** A recently looked-up name. */
  private static final class Usage {
    /** Whether the first response is pending. */
    final AtomicBoolean pending = new AtomicBoolean(true);

    final LongAdder count = new LongAdder();
    volatile long lastNanos;

    Usage(long nowNanos) {
      lastNanos = nowNanos;
    }
  }

  private final Map<String, Integer> watches = new ConcurrentHashMap<>();
  private final Map<String, Usage> lookups = new ConcurrentHashMap<>();
  private final Duration idle;
  private final LongSupplier nanoTime;

  ServicesInUse(Duration idle, LongSupplier nanoTime) {
    this.idle = idle;
    this.nanoTime = nanoTime;
  }

  /**
   * Records a lookup and returns whether the first response for this name is still pending.
   *
   * @param onFirst called with the name if it has not been looked up recently
   */
  boolean onLookup(String name, Consumer<String> onFirst) {
    long nowNanos = nanoTime.getAsLong();
    Usage known = recent(name, nowNanos);
    if (known != null) {
      known.lastNanos = nowNanos;
      known.count.increment();
      return known.pending.get();
    }
    if (!canWatch(name)) {
      return false;
    }
    known = addIfAbsent(name, nowNanos);
    if (known != null) {
      return known.pending.get();
    }
    onFirst.accept(name);
    return true;
  }

  private @Nullable Usage recent(String name, long nowNanos) {
    Usage usage = lookups.get(name);
    return usage == null || nowNanos - usage.lastNanos >= idle.toNanos() ? null : usage;
  }

  /** Adds a name, or returns its usage if another thread has just added it. */
  private synchronized @Nullable Usage addIfAbsent(String name, long nowNanos) {
    Usage known = recent(name, nowNanos);
    if (known == null) {
      if (lookups.size() >= MAX_LOOKUPS) {
        makeRoom(nowNanos);
      }
      lookups.put(name, new Usage(nowNanos));
    }
    return known;
  }

  /**
   * Evicts the least frequently used names, so that a flood of random names does not displace the
   * services that clients depend on.
   */
  private void makeRoom(long nowNanos) {
    record Rank(String name, long count, long recencyNanos) {}
    forget(_ -> true, idle);
    List<Rank> ranks = new ArrayList<>();
    lookups.forEach(
        (name, usage) -> ranks.add(new Rank(name, usage.count.sum(), usage.lastNanos - nowNanos)));
    ranks.stream()
        .sorted(comparingLong(Rank::count).thenComparingLong(Rank::recencyNanos))
        .limit(Math.max(0, ranks.size() - (MAX_LOOKUPS - EVICTED_AT_ONCE)))
        .forEach(rank -> lookups.remove(rank.name));
  }

  /**
   * Evicts matching names that have not been looked up within the given time. Watches are
   * unaffected.
   */
  void forget(Predicate<String> names, Duration idle) {
    long nowNanos = nanoTime.getAsLong();
    lookups.forEach(
        (name, usage) -> {
          if (nowNanos - usage.lastNanos >= idle.toNanos() && names.test(name)) {
            lookups.remove(name, usage);
          }
        });
  }

  static boolean canWatch(String name) {
    return name.equals(ALL) || ServiceQuery.canRead(name);
  }

  /**
   * Returns whether the name is being watched or was recently looked up. This call does not count
   * as a lookup.
   */
  boolean contains(String name) {
    return watches.containsKey(name) || recent(name, nanoTime.getAsLong()) != null;
  }

  void onWatch(String name) {
    watches.merge(name, 1, Integer::sum);
  }

  void onUnwatch(String name) {
    watches.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1);
  }

  /** Returns a snapshot of all tracked names, possibly including {@link #ALL}. */
  Set<String> names() {
    forget(_ -> true, idle);
    Set<String> names = new TreeSet<>(watches.keySet());
    names.addAll(lookups.keySet());
    return names;
  }

  /**
   * Marks a name as no longer pending, so that lookups stop waiting for it. This call does not
   * count as a lookup.
   *
   * @return whether a lookup may be waiting
   */
  boolean settle(String name) {
    Usage usage = recent(name, nanoTime.getAsLong());
    return usage != null && usage.pending.getAndSet(false);
  }
}
