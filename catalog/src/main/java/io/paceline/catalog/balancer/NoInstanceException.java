package io.paceline.catalog.balancer;

import java.net.ConnectException;

/** Thrown if a call could not be sent because no instance was available. */
public final class NoInstanceException extends ConnectException {
  private static final long serialVersionUID = 1;

  /** The reason that no instance was available. */
  public enum Reason {
    /** The catalog is not current, so an instance may exist. */
    UNKNOWN,
    /** The service has no instances. */
    ABSENT,
    /** The service has instances, but each is unhealthy, drained or excluded by a filter. */
    NONE_ELIGIBLE
  }

  private final Reason reason;

  /** Creates an exception whose message explains the reason. */
  public NoInstanceException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /** Returns the reason that no instance was available. */
  public Reason reason() {
    return reason;
  }
}
