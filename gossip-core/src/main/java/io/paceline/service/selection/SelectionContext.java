package io.paceline.service.selection;

/**
 * The caller and the time of a selection.
 *
 * @param caller identifies the caller, for instance by its node's name; determines its subset of a
 *     large service
 * @param zone the caller's zone; empty if unknown
 * @param roundTrips estimated round trips from the caller to nodes
 * @param nowEpochMillis the wall-clock time for evaluating drain and warm-up
 */
public record SelectionContext(
    String caller, String zone, RoundTrips roundTrips, long nowEpochMillis) {

  /** The context of an anonymous caller without locality data. */
  public static SelectionContext at(long nowEpochMillis) {
    return new SelectionContext("", "", RoundTrips.UNKNOWN, nowEpochMillis);
  }
}
