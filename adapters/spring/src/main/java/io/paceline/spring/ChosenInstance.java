package io.paceline.spring;

import io.paceline.catalog.balancer.engine.CallAttempt;
import io.paceline.catalog.balancer.engine.Chosen;
import io.paceline.catalog.front.CatalogFront;
import java.net.URI;
import java.util.Optional;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An instance that {@link CatalogLoadBalancer} chose. Spring passes it on to the HTTP client, which
 * reports the call through it. A choice that is never called leaves no trace.
 */
final class ChosenInstance extends DefaultServiceInstance {
  private final Chosen chosen;
  private final CatalogFront catalog;
  private final CalledService service;

  ChosenInstance(Chosen chosen, CatalogFront catalog, CalledService service) {
    this(PacelineServiceInstance.of(chosen.entry(), catalog), chosen, catalog, service);
  }

  private ChosenInstance(
      ServiceInstance it, Chosen chosen, CatalogFront catalog, CalledService service) {
    super(
        it.getInstanceId(),
        it.getServiceId(),
        it.getHost(),
        it.getPort(),
        it.isSecure(),
        it.getMetadata());
    this.chosen = chosen;
    this.catalog = catalog;
    this.service = service;
  }

  CallAttempt begin() {
    return chosen.begin();
  }

  /** See {@link CalledService#tlsName}. */
  Optional<TlsName> tlsName(URI url) {
    return service.tlsName(url);
  }

  /** In a gateway, a filter after the load balancer's may have sent the call elsewhere. */
  boolean isTargetOf(URI url) {
    return ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
        && getHost().equals(url.getHost())
        && getPort() == url.getPort();
  }

  /** The instance of the first attempt or of a retry. */
  ServiceInstance target(CallAttempt attempt) {
    return attempt.entry().equals(chosen.entry())
        ? this
        : PacelineServiceInstance.of(attempt.entry(), catalog);
  }
}
