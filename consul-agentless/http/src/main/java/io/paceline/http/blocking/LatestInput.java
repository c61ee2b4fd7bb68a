package io.paceline.http.blocking;

import java.util.List;

/**
 * Replaces a large input of reads, such as the list of all nodes, by a small token. Only the latest
 * value is kept, so cached responses that are never read again retain no old ones. Thread-safe: a
 * race yields a new token for an equal value, which costs one read.
 */
public final class LatestInput {
  private record Latest(Object value, Object token) {}

  private volatile Latest latest = new Latest(List.of(), new Object());

  /** The token of the previous call if the value is equal, and otherwise a new one. */
  public Object token(Object value) {
    Latest known = latest;
    if (!known.value.equals(value)) {
      known = new Latest(value, new Object());
      latest = known;
    }
    return known.token;
  }
}
