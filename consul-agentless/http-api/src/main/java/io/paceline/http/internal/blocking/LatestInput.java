package io.paceline.http.internal.blocking;

import java.util.List;

/**
 * Maps a large value, such as the node list, to a small token for cache validation. Only the latest
 * value is kept, so unused cache entries do not pin old values. Thread-safe: at worst, a race
 * causes one extra cache miss.
 */
public final class LatestInput {
  private record Latest(Object value, Object token) {}

  private volatile Latest latest = new Latest(List.of(), new Object());

  /** Returns the previous token if the value is unchanged, or a new token otherwise. */
  public Object token(Object value) {
    Latest known = latest;
    if (!known.value.equals(value)) {
      known = new Latest(value, new Object());
      latest = known;
    }
    return known.token;
  }
}
