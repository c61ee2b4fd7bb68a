package io.paceline.faults.check;

import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Instance;

/**
 * A period in which a guarantee applies to an instance, and the reason. It is empty if it ends
 * before it starts.
 */
record Span(long fromMillis, long untilMillis, Instance instance, String reason) {
  /** A member may have computed its answer at any moment of the query. */
  boolean covers(Answered answer) {
    return fromMillis <= answer.atMillis() && answer.untilMillis() < untilMillis;
  }
}
