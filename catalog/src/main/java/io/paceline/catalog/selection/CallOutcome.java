package io.paceline.catalog.selection;

/** How a {@link CallAttempt} ended, as far as that says something about the instance. */
public enum CallOutcome {
  /** The instance responded. A rejection of the request, such as HTTP's 404, is a response too. */
  SUCCESS,

  /** The instance responded that it cannot serve, as with HTTP's 5xx. Five in a row eject it. */
  SERVER_ERROR,

  /**
   * No connection could be made, so the request was never sent. This ejects the instance, and it is
   * the only outcome that allows a {@linkplain CallAttempt#retry retry}.
   */
  CONNECT_FAILURE,

  /**
   * The request may have been sent, but it timed out or its connection broke. This ejects the
   * instance, unless it has responded to a later call: then it counts as a server error.
   */
  NO_RESPONSE,

  /** The caller gave up or failed for a reason of its own. This says nothing about the instance. */
  CANCELLED;

  /** The outcome of an HTTP response with this status code. */
  public static CallOutcome ofHttpStatus(int status) {
    return status >= 500 ? SERVER_ERROR : SUCCESS;
  }
}
