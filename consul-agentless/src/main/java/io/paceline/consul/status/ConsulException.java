package io.paceline.consul.status;

/**
 * A failed request to Consul. Whether the server changed anything is unknown for {@link
 * Kind#UNREACHABLE} and {@link Kind#SERVER_ERROR}; for the other kinds it did not.
 *
 * <p>Callers see it as the cause of a failed future, or when they wait for a registration.
 */
public final class ConsulException extends Exception {
  private static final long serialVersionUID = 1L;

  /** The cause of a failure, which determines whether to retry. */
  public enum Kind {
    /** The connection failed or the request timed out. Another server may succeed. */
    UNREACHABLE,
    /**
     * An invalid response: not HTTP, not JSON, too large, a redirect (never followed), or a proxy's
     * status code. Another server may succeed.
     */
    BAD_RESPONSE,
    /** 500: no leader, or the server could not reach it. */
    SERVER_ERROR,
    /** 429: too many connections or requests for this server. */
    RATE_LIMITED,
    /**
     * Consul's own 503: the leader is overloaded. Other servers would forward to the same leader.
     */
    OVERLOADED,
    /** 403, or a response whose results were all filtered by ACLs. */
    DENIED,
    /** 401: the request concerns ACLs, and the servers have none. */
    ACLS_DISABLED,
    /** 404. */
    NOT_FOUND,
    /** 409: the index of a compare-and-set did not match. */
    CONFLICT,
    /** 400, 405 or 413: the request is invalid, so retrying does not help. */
    REJECTED,
    /** Cancelled or closed locally. */
    CANCELLED
  }

  private final Kind kind;

  /** A failure without a cause. */
  public ConsulException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** A failure with its cause. */
  public ConsulException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** The machine-readable cause. */
  public Kind kind() {
    return kind;
  }
}
