package io.paceline.catalog.balancer;

import io.paceline.catalog.Freshness;
import java.net.ConnectException;

/** A call was not sent, because there was no instance to send it to. */
public final class NoInstanceException extends ConnectException {
  private static final long serialVersionUID = 1;

  /** Why there was no instance. */
  public enum Reason {
    /** The catalog is not current, so an instance may exist. */
    UNKNOWN,
    /** The service has no instances. */
    ABSENT,
    /** The service has instances, but each is unhealthy, drained or excluded by a filter. */
    NONE_ELIGIBLE
  }

  private final Reason reason;

  private NoInstanceException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  static NoInstanceException of(
      String service, Freshness freshness, int registered, Routing routing) {
    if (!freshness.isCurrent()) {
      return new NoInstanceException(
          Reason.UNKNOWN, "the instances of " + service + " are not known: " + freshness.reason());
    }
    if (registered == 0) {
      return new NoInstanceException(Reason.ABSENT, "the catalog has no service " + service);
    }
    String filter = routing.required == null ? "" : " that matches the call's filter";
    return new NoInstanceException(
        Reason.NONE_ELIGIBLE,
        "the catalog has no healthy instance of "
            + service
            + filter
            + " ("
            + registered
            + " registered)");
  }

  /** Returns why there was no instance. */
  public Reason reason() {
    return reason;
  }
}
