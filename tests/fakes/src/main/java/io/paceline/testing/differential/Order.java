package io.paceline.testing.differential;

/**
 * A test request. Its path tells the server how to behave, so it is handled identically with and
 * without Paceline.
 *
 * @param body the request body, or an empty string if the request has none
 */
public record Order(int id, Kind kind, String method, String body) {
  /** The header added by a client's filter. Only its presence is checked. */
  public static final String FILTER_HEADER = "x-filtered";

  /** What the server does with a request. */
  public enum Kind {
    SHORT,
    /** The request stays in flight while the short requests run. */
    LONG,
    /** The response arrives long after the client has timed out. */
    OVERDUE,
    /** The instance leaves the catalog while handling the request, and then responds. */
    DRAINING,
    /** The first attempt is rejected with status 503. */
    REJECTED_ONCE,
    /** The server executes the request, then closes the connection without responding. */
    DROPPED
  }

  /** Reconstructs an order from an incoming request. */
  public static Order parse(String method, String path, String body) {
    String[] parts = path.split("/", -1);
    return new Order(Integer.parseInt(parts[2]), Kind.valueOf(parts[1]), method, body);
  }

  public String path() {
    return "/" + kind + "/" + id;
  }

  public boolean isGet() {
    return method.equals("GET");
  }

  /** Returns the response body, which echoes the request as the server received it. */
  String receipt(boolean filtered) {
    return method + " " + id + " [" + body + "] filtered=" + filtered;
  }
}
