package io.paceline.okhttp;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import okhttp3.Interceptor;
import org.jspecify.annotations.Nullable;

/**
 * Bypasses the proxy for a service, because the proxy would try to resolve the service name.
 * Redirects to other hosts use the application's proxy. Overrides {@code equals} so that OkHttp can
 * reuse pooled connections.
 */
final class ServiceProxySelector extends ProxySelector {
  private final String serviceHost;
  private final @Nullable Proxy fixed;
  private final ProxySelector selector;

  ServiceProxySelector(String serviceHost, Interceptor.Chain application) {
    this.serviceHost = serviceHost;
    this.fixed = application.getProxy();
    this.selector = application.getProxySelector();
  }

  @Override
  public List<Proxy> select(URI uri) {
    if (serviceHost.equals(uri.getHost())) {
      return List.of(Proxy.NO_PROXY);
    }
    return fixed == null ? selector.select(uri) : List.of(fixed);
  }

  @Override
  public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
    selector.connectFailed(uri, proxy, failure);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ServiceProxySelector that
        && serviceHost.equals(that.serviceHost)
        && Objects.equals(fixed, that.fixed)
        && selector.equals(that.selector);
  }

  @Override
  public int hashCode() {
    return Objects.hash(serviceHost, fixed, selector);
  }
}
