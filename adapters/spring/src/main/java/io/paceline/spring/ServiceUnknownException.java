package io.paceline.spring;

import io.paceline.catalog.Freshness;

/**
 * Thrown by the discovery clients in place of an empty list if the catalog does not know whether a
 * service has instances, for example before the node has joined. The failure is temporary.
 */
public final class ServiceUnknownException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ServiceUnknownException(String service, Freshness freshness) {
    super("the instances of " + service + " are not known: " + freshness.reason());
  }
}
