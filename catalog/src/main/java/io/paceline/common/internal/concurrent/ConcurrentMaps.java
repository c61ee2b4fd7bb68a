package io.paceline.common.internal.concurrent;

import java.util.Map;

/** Operations on maps that other threads are changing. */
public final class ConcurrentMaps {
  private ConcurrentMaps() {}

  /**
   * Returns true if an entry is present throughout the call. {@code isEmpty} does not promise that,
   * because a concurrent map can count the removal of another entry before its insertion.
   */
  public static boolean hasAny(Map<?, ?> map) {
    return map.keySet().iterator().hasNext();
  }
}
