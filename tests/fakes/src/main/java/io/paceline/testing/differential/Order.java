package io.paceline.testing.differential;

/**
 * One request. Its path tells the server how to treat it, so it is handled the same way on both
 * sides.
 *
 * @param body empty if the request has none
 */
public record Order(int id, Kind kind, String method, String body) {
  /** The header that a client's filter adds, with any value. */
  public static final String FILTER_HEADER = "x-filtered";

  /** What the server does with a request. */
  public enum Kind {
    SHORT,
    /** Stays in flight while the short requests run. */
    LONG,
    /** Gets its response long after the client's timeout. */
    OVERDUE,
    /** Its instance leaves the catalog while it runs, and then responds. */
    DRAINING,
    /** Its first attempt gets status 503. */
    REJECTED_ONCE,
    /** Is executed, and then its connection closes without a response. */
    DROPPED
  }

  /** Reads a request as a server receives it. */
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

  /** The body of the response, which shows what the server has received. */
  String receipt(boolean filtered) {
    return method + " " + id + " [" + body + "] filtered=" + filtered;
  }
}
