package io.paceline.spring;

import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.ServiceHosts;
import io.paceline.httpclient.DiscoveryHttpClient;
import java.net.http.HttpClient;
import java.util.List;
import java.util.function.Function;

/**
 * A bean that makes a JDK {@link HttpClient} call services by name, so that the client can serve as
 * the transport of a {@code RestClient}, a {@code RestTemplate}, a {@code WebClient} or the servlet
 * gateway. Use it in place of {@code @LoadBalanced}. Thread-safe.
 *
 * <p>Unlike Spring Cloud LoadBalancer, this transport lets Paceline observe the connection. It can
 * therefore retry a POST that could not connect, and HTTPS verifies the service's name. The
 * discovery properties and each {@link ChooserCustomizer} apply; Spring's hints and a {@link
 * CallRouter} do not.
 *
 * <p>The bean does not exist while Paceline is disabled, so inject it as an {@code Optional}.
 */
public final class ServiceHttpClients {
  private final Function<String, ServiceChooser> choosers;
  private final ServiceHosts hosts;

  ServiceHttpClients(Function<String, ServiceChooser> choosers, ServiceHosts hosts) {
    this.choosers = choosers;
    this.hosts = hosts;
  }

  /**
   * Wraps a client in the same way as {@link DiscoveryHttpClient}. The returned client remains
   * usable after a context restart.
   */
  public HttpClient wrap(HttpClient client) {
    return DiscoveryHttpClient.wrap(client, choosers, hosts);
  }

  /** Builds a chooser with the application's settings. */
  static ServiceChooser chooser(
      PacelineLifecycle lifecycle,
      String service,
      DiscoveryRules rules,
      List<ChooserCustomizer> customizers) {
    ServiceChooser.Builder builder = rules.chooser(lifecycle.catalog(), service);
    customizers.forEach(customizer -> customizer.customize(service, builder));
    return builder.build();
  }
}
