package io.paceline.faults.check;

import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Instance;

/**
 * A period in which a guarantee applies to an instance, together with the reason why it applies.
 * The period is empty if it ends before it starts.
 */
record Span(long fromMillis, long untilMillis, Instance instance, String reason) {
  /**
   * Returns whether this period covers the entire query. A partial overlap is not enough, because
   * the answer may have been computed at any point during the query.
   */
  boolean covers(Answered answer) {
    return fromMillis <= answer.atMillis() && answer.untilMillis() < untilMillis;
  }
}
