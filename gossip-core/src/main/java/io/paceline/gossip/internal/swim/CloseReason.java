package io.paceline.gossip.internal.swim;

/** Why a stream ended before the engine closed it. */
public enum CloseReason {
  /** The connection was refused because nothing is listening on the port. */
  REFUSED("connection refused"),
  /** The connection failed for another reason, such as a missing route or no response. */
  CONNECT_FAILED("connection failed"),
  /** No connection was attempted, so the failure says nothing about the peer or the network. */
  NO_SOCKET("this process could not open a socket; it may be out of file descriptors"),
  CLOSED_BY_PEER("closed by the peer"),
  /** The stream stalled for longer than the profile's stream timeout. */
  TIMED_OUT("timed out"),
  MALFORMED(
      "unreadable response; check that both members have the same key and cluster name, and that this is the gossip port"),
  TOO_LARGE("the response is too large for this member"),
  IO_ERROR("connection broke");

  private final String text;

  CloseReason(String text) {
    this.text = text;
  }

  /**
   * Returns whether the failure was caused by the connection itself rather than by the data sent
   * over it.
   */
  boolean isConnectionFailure() {
    return this == REFUSED || this == CONNECT_FAILED || this == TIMED_OUT || this == IO_ERROR;
  }

  public String text() {
    return text;
  }
}
