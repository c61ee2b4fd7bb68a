package io.paceline.gossip.internal.message;

/**
 * The Serf message types and their wire codes. Codes 6 to 8 are omitted because they identify
 * payloads nested inside queries and query responses.
 */
public enum SerfMessageType {
  LEAVE_INTENT(0),
  JOIN_INTENT(1),
  STATE(2),
  USER_EVENT(3),
  QUERY(4),
  QUERY_RESPONSE(5),
  RELAY(9);

  private final int code;

  SerfMessageType(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }
}
