package io.paceline.quarkus;

import io.smallrye.stork.Stork;
import io.smallrye.stork.api.Service;
import io.smallrye.stork.impl.RoundRobinLoadBalancer;
import jakarta.ws.rs.Priorities;
import java.net.URI;
import java.util.function.Supplier;
import org.jboss.resteasy.reactive.client.impl.ClientRequestContextImpl;
import org.jboss.resteasy.reactive.client.spi.ResteasyReactiveClientRequestContext;
import org.jboss.resteasy.reactive.client.spi.ResteasyReactiveClientRequestFilter;

/**
 * Handles REST client calls to {@code stork://SERVICE}, unless the application has configured
 * another service discovery or a load balancer for that service. Thread-safe.
 *
 * <p>This is a filter rather than a Stork load balancer, because Quarkus does not expose requests,
 * timeouts or broken connections to load balancers.
 */
final class ChooserFilter implements ResteasyReactiveClientRequestFilter {
  /** Runs this filter just before Stork's, which ignores http and https URLs. */
  static final int PRIORITY = Priorities.AUTHENTICATION - 1;

  private final Supplier<CalledServices> services;

  ChooserFilter(Supplier<CalledServices> services) {
    this.services = services;
  }

  @Override
  public void filter(ResteasyReactiveClientRequestContext request) {
    URI uri = request.getUri();
    String host = uri.getHost();
    if (uri.getScheme() == null || !uri.getScheme().startsWith(Stork.STORK) || host == null) {
      return;
    }
    Service configured = Stork.getInstance().getServices().get(host);
    if (configured == null) {
      CalledServices called = services.get();
      take(request, called, called.hosts().serviceOf(host).orElse(host));
    } else if (configured.getServiceDiscovery() instanceof StorkDiscovery discovery
        && configured.getLoadBalancer() instanceof RoundRobinLoadBalancer) { // Stork's default
      take(request, services.get(), discovery.service());
    }
  }

  private void take(
      ResteasyReactiveClientRequestContext context, CalledServices called, String service) {
    ClientRequestContextImpl request = (ClientRequestContextImpl) context;
    URI uri = request.getUri();
    String scheme = uri.getScheme().equals("storks") ? "https:" : "http:";
    request.setUri(URI.create(scheme + uri.getRawSchemeSpecificPart()));
    RequestConnector.replace(
        request.getRestClientRequestContext(), new QuarkusCall(request, called, service)::connect);
  }
}
