package io.paceline.quarkus;

import io.smallrye.stork.Stork;
import io.smallrye.stork.api.Service;
import io.smallrye.stork.impl.RoundRobinLoadBalancer;
import jakarta.ws.rs.Priorities;
import java.net.URI;
import java.util.Optional;
import java.util.function.Supplier;
import org.jboss.resteasy.reactive.client.impl.ClientRequestContextImpl;
import org.jboss.resteasy.reactive.client.spi.ResteasyReactiveClientRequestContext;
import org.jboss.resteasy.reactive.client.spi.ResteasyReactiveClientRequestFilter;

/**
 * Takes the REST client's calls to {@code stork://SERVICE}, unless the application has configured
 * another service discovery or a load balancer for that service. Thread-safe.
 *
 * <p>This is a filter and not a load balancer of Stork, because Quarkus tells a load balancer
 * neither of a timeout nor of a broken connection, and does not show it the request.
 */
final class ChooserFilter implements ResteasyReactiveClientRequestFilter {
  /** Just before Stork's filter, which ignores a request with the scheme http or https. */
  static final int PRIORITY = Priorities.AUTHENTICATION - 1;

  private final Supplier<CalledServices> services;
  private final RequestConnector connector = new RequestConnector();

  ChooserFilter(Supplier<CalledServices> services) {
    this.services = services;
  }

  @Override
  public void filter(ResteasyReactiveClientRequestContext request) {
    serviceOf(request.getUri())
        .ifPresent(service -> take((ClientRequestContextImpl) request, service));
  }

  private void take(ClientRequestContextImpl request, String service) {
    URI uri = request.getUri();
    String scheme = uri.getScheme().equals("storks") ? "https:" : "http:";
    request.setUri(URI.create(scheme + uri.getRawSchemeSpecificPart()));
    connector.replace(
        request.getRestClientRequestContext(),
        new QuarkusCall(request, services.get(), service)::connect);
  }

  private Optional<String> serviceOf(URI uri) {
    if (uri.getScheme() == null
        || !uri.getScheme().startsWith(Stork.STORK)
        || uri.getHost() == null) {
      return Optional.empty();
    }
    Service configured = Stork.getInstance().getServices().get(uri.getHost());
    if (configured == null) {
      return Optional.of(services.get().hosts().serviceOf(uri.getHost()).orElse(uri.getHost()));
    }
    return configured.getServiceDiscovery() instanceof StorkDiscovery discovery
            && configured.getLoadBalancer() instanceof RoundRobinLoadBalancer // the default
        ? Optional.of(discovery.service())
        : Optional.empty();
  }
}
