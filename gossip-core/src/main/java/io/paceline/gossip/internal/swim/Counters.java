package io.paceline.gossip.internal.swim;

import java.util.EnumMap;
import java.util.Map;

/** Keeps one counter per enum constant. Not thread-safe. */
public final class Counters<E extends Enum<E>> {
  private final Class<E> kinds;
  private final long[] counts;

  public Counters(Class<E> kinds) {
    this.kinds = kinds;
    this.counts = new long[kinds.getEnumConstants().length];
  }

  public void increment(E kind) {
    add(kind, 1);
  }

  public void add(E kind, long more) {
    counts[kind.ordinal()] += more;
  }

  public long count(E kind) {
    return counts[kind.ordinal()];
  }

  /** Returns a copy of all counts, in enum declaration order. */
  public Map<E, Long> snapshot() {
    Map<E, Long> all = new EnumMap<>(kinds);
    for (E kind : kinds.getEnumConstants()) {
      all.put(kind, count(kind));
    }
    return all;
  }
}
