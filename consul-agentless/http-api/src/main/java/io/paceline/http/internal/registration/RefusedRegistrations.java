package io.paceline.http.internal.registration;

import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.Router;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the registrations that a client sends only once, and that a restart would therefore lose.
 * Leases stay available, because their holders register again. Thread-safe.
 */
public final class RefusedRegistrations implements Router.Wrapper {
  private static final Logger log = LoggerFactory.getLogger(RefusedRegistrations.class);

  private static final int CONFLICT = 409;
  private static final Set<String> ROUTES =
      Set.of("/v1/agent/service/register", "/v1/agent/check/register", "/v1/catalog/register");

  private final String reason;
  private final AtomicBoolean logged = new AtomicBoolean();

  public RefusedRegistrations(String reason) {
    this.reason = reason;
  }

  @Override
  public HttpHandler wrap(String path, Permission permission, HttpHandler handler) {
    if (!ROUTES.contains(path)) {
      return handler;
    }
    return _ -> {
      // The remedy is the operator's, who may never see the client's error.
      if (!logged.getAndSet(true)) {
        log.warn("request refused: {} (logged once)", reason);
      }
      throw new HttpProblem(CONFLICT, reason);
    };
  }
}
