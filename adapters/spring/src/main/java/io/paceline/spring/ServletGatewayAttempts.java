package io.paceline.spring;

import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.Attempt.Delivery;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.NoInstanceException;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.CancellationException;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchange;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.util.UriComponentsBuilder;
import reactor.core.publisher.Mono;

/**
 * Adds outcome reporting and retries to Spring Cloud Gateway Server MVC's proxy exchange. Only
 * idempotent requests without a body are retried, because the transport is not accessible and a
 * body can be read only once. Thread-safe.
 */
final class ServletGatewayAttempts implements ProxyExchange {
  /**
   * The request attribute that holds the {@link ChosenInstance}. Spring keeps only the instance's
   * URL.
   */
  static final String CHOSEN = "io.paceline.chosenInstance";

  private final ProxyExchange springs;

  ServletGatewayAttempts(ProxyExchange springs) {
    this.springs = springs;
  }

  /** Returns Spring's usual error for an unavailable service, with the reason as its cause. */
  static <T> Mono<T> unavailable(String host, NoInstanceException reason) {
    String message = "Unable to find instance for " + host;
    return Mono.error(
        new HttpServerErrorException(HttpStatus.SERVICE_UNAVAILABLE, message).initCause(reason));
  }

  @Override
  public ServerResponse exchange(Request request) {
    if (!(request.getServerRequest().attributes().get(CHOSEN) instanceof ChosenInstance chosen)
        || !chosen.isTargetOf(request.getUri())) {
      return springs.exchange(request);
    }
    Delivery delivery =
        hasUnreadBody(request) && !isReadWithoutBody(request)
            ? Delivery.MAYBE_SENT
            : Delivery.ofMethod(request.getMethod().name());
    Attempt next = chosen.begin();
    while (true) {
      try (Attempt attempt = next) {
        try {
          ServiceInstance target = chosen.target(attempt);
          ServerResponse response =
              springs.exchange(
                  target instanceof ChosenInstance ? request : to(target, chosen, request));
          attempt.end(response.statusCode().value());
          return response;
        } catch (ResourceAccessException e) {
          if (CallOutcome.ofFailure(e) != CallOutcome.CONNECT_FAILURE && hasUnreadBody(request)) {
            // Don't count this against the instance, or any client could eject instances by
            // aborting uploads.
            throw e;
          }
          next = attempt.retry(e, delivery).orElseThrow(() -> e);
        } catch (CancellationException e) { // a timeout, as in ChosenInstance.send
          attempt.end(hasUnreadBody(request) ? CallOutcome.CANCELLED : CallOutcome.NO_RESPONSE);
          throw e;
        }
      }
    }
  }

  private static boolean hasUnreadBody(Request request) {
    try {
      return !request.getServerRequest().servletRequest().getInputStream().isFinished();
    } catch (IOException _) {
      return true;
    }
  }

  /**
   * Returns whether this is a GET or HEAD request without a body. It checks the headers, because
   * Jetty reports even an empty stream as unfinished until it is read. Other HTTP methods are
   * excluded, because an HTTP/2 request does not have to announce its body.
   */
  private static boolean isReadWithoutBody(Request request) {
    ServerRequest.Headers headers = request.getServerRequest().headers();
    return (request.getMethod().equals(HttpMethod.GET)
            || request.getMethod().equals(HttpMethod.HEAD))
        && headers.contentLength().orElse(0) == 0
        && headers.firstHeader(HttpHeaders.TRANSFER_ENCODING) == null;
  }

  /**
   * Returns a copy of the request that is addressed to the target. As in Spring's filter, the
   * instance determines the scheme unless the route has changed it.
   */
  private Request to(ServiceInstance target, ServiceInstance first, Request request) {
    String scheme = request.getUri().getScheme();
    URI url =
        UriComponentsBuilder.fromUri(request.getUri())
            .scheme(
                scheme.equals(first.getUri().getScheme()) ? target.getUri().getScheme() : scheme)
            .host(target.getHost())
            .port(target.getPort())
            .build(/* encoded= */ true)
            .toUri();
    RequestBuilder copy =
        request(request.getServerRequest())
            .method(request.getMethod())
            .headers(request.getHeaders())
            .uri(url);
    request.getResponseConsumers().forEach(copy::responseConsumer);
    return copy.build();
  }
}
