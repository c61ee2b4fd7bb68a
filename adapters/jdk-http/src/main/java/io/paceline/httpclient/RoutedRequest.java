package io.paceline.httpclient;

import io.paceline.catalog.balancer.Routing;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Optional;

/** A request that carries a {@link Routing}, because JDK requests have no attributes. */
final class RoutedRequest extends HttpRequest {
  private final HttpRequest request;
  private final Routing routing;

  RoutedRequest(HttpRequest request, Routing routing) {
    this.request = request;
    this.routing = routing;
  }

  static Routing routingOf(HttpRequest request) {
    return request instanceof RoutedRequest routed ? routed.routing : Routing.DEFAULT;
  }

  @Override
  public Optional<BodyPublisher> bodyPublisher() {
    return request.bodyPublisher();
  }

  @Override
  public String method() {
    return request.method();
  }

  @Override
  public Optional<Duration> timeout() {
    return request.timeout();
  }

  @Override
  public boolean expectContinue() {
    return request.expectContinue();
  }

  @Override
  public URI uri() {
    return request.uri();
  }

  @Override
  public Optional<HttpClient.Version> version() {
    return request.version();
  }

  @Override
  public HttpHeaders headers() {
    return request.headers();
  }

  @Override
  public String toString() {
    return request.toString();
  }
}
