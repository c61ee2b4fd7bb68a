package io.paceline.consul;

/**
 * Signals that a request to Consul failed. If the kind is {@link Kind#UNREACHABLE}, {@link
 * Kind#BAD_RESPONSE}, {@link Kind#SERVER_ERROR} or {@link Kind#CANCELLED}, the server may still
 * have executed the request. For all other kinds, the request had no effect.
 *
 * <p>Callers see this exception as the cause of a failed future, or when waiting for a
 * registration.
 */
public final class ConsulException extends Exception {
  private static final long serialVersionUID = 1L;

  /** The cause of a failure, which determines whether to retry. */
  public enum Kind {
    /** The connection failed or the request timed out. Another server may succeed. */
    UNREACHABLE,
    /**
     * The response was invalid HTTP or JSON, was too large, was a redirect (redirects are never
     * followed), or had a status code from a proxy. Another server may succeed.
     */
    BAD_RESPONSE,
    /** Status 500: there is no leader, or the server could not reach the leader. */
    SERVER_ERROR,
    /** Status 429: this server has too many connections or requests. */
    RATE_LIMITED,
    /**
     * Status 503 from Consul itself: the leader is overloaded. Trying another server does not help,
     * because all servers forward to the same leader.
     */
    OVERLOADED,
    /** Status 403, or a response whose results were all filtered by ACLs. */
    DENIED,
    /** Status 401: the request requires ACLs, but they are disabled on the servers. */
    ACLS_DISABLED,
    /** Status 404: the resource does not exist. */
    NOT_FOUND,
    /** Status 409: the compare-and-set index did not match. */
    CONFLICT,
    /** Status 400, 405 or 413: the request is invalid, so retrying does not help. */
    REJECTED,
    /** The request was canceled, or the client was closed. */
    CANCELLED
  }

  private final Kind kind;

  /** Creates an exception without a cause. */
  public ConsulException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** Creates an exception with the given cause. */
  public ConsulException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** Returns the kind of failure. */
  public Kind kind() {
    return kind;
  }
}
