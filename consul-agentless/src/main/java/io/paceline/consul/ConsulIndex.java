package io.paceline.consul;

import java.util.OptionalLong;

/**
 * The index for the next blocking query to one server. The rules are Consul's own ("Blocking
 * Queries" in its API documentation): an index that went backwards starts over, and 0, which would
 * not block, becomes 1.
 *
 * @param value 0 to start over: such a query returns immediately
 */
record ConsulIndex(long value) {
  static final ConsulIndex START = new ConsulIndex(0);

  /** The index after a response. An unusable index resets it; the caller must then rate-limit. */
  ConsulIndex next(OptionalLong answered) {
    if (answered.isEmpty() || answered.getAsLong() < value) {
      return START;
    }
    return new ConsulIndex(Math.max(1, answered.getAsLong()));
  }

  boolean isStart() {
    return value == 0;
  }
}
