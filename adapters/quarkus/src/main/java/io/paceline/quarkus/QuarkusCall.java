package io.paceline.quarkus;

import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.engine.CallAttempt;
import io.paceline.catalog.balancer.engine.CallAttempt.Delivery;
import io.paceline.common.validation.Names;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import jakarta.ws.rs.ProcessingException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jboss.resteasy.reactive.client.impl.ClientRequestContextImpl;
import org.jboss.resteasy.reactive.client.impl.RestClientRequestContext;
import org.jboss.resteasy.reactive.client.spi.ClientRestHandler;
import org.jspecify.annotations.Nullable;

/**
 * One Quarkus REST client call to a service. Vert.x returns a request after connecting and
 * completing the TLS handshake, but before writing anything, so a failure before that point proves
 * that nothing was sent. This class never blocks the event loop.
 */
final class QuarkusCall {
  private final ClientRequestContextImpl request;
  private final RestClientRequestContext exchange;
  private final HttpClient client;
  private final String host;
  private final CalledServices services;
  private final String service;

  QuarkusCall(ClientRequestContextImpl request, CalledServices services, String service) {
    this.request = request;
    this.exchange = request.getRestClientRequestContext();
    this.client = exchange.getHttpClient();
    this.host = request.getUri().getHost();
    this.services = services;
    this.service = service;
  }

  /**
   * Connects to an instance and passes either the unsent request or the failure to {@code sender}.
   */
  void connect(RequestOptions options, Handler<AsyncResult<HttpClientRequest>> sender) {
    // A later filter changed the host, so skip load balancing.
    if (!host.equals(options.getHost())) {
      client.request(options).onComplete(sender);
      return;
    }
    onEventLoop(services.loaded(service))
        .compose(done -> begin())
        .compose(attempt -> connectOrRetry(attempt, options))
        .onFailure(failure -> sender.handle(Future.failedFuture(failure)))
        .onSuccess(connected -> send(connected, sender));
  }

  private Future<CallAttempt> begin() {
    Routing routing =
        request.getProperty(Routing.class.getName()) instanceof Routing own ? own : Routing.DEFAULT;
    try {
      return Future.succeededFuture(services.choosers().begin(service, routing));
    } catch (IOException e) {
      return Future.failedFuture(e);
    }
  }

  private record Connected(CallAttempt attempt, HttpClientRequest unsent) {}

  private Future<Connected> connectOrRetry(CallAttempt attempt, RequestOptions options) {
    return Future.succeededFuture(attempt.entry())
        .compose(entry -> client.request(optionsFor(new StorkInstance(entry), options)))
        .map(unsent -> new Connected(attempt, unsent))
        .recover(
            failure -> {
              // A full connection pool is a client-side limit, not the instance's fault.
              attempt.end(
                  failure instanceof ConnectionPoolTooBusyException
                      ? CallOutcome.CANCELLED
                      : CallOutcome.CONNECT_FAILURE);
              return attempt
                  .retryAfter(failure, Delivery.UNSENT)
                  .map(next -> connectOrRetry(next, options))
                  .orElseGet(() -> Future.failedFuture(failure));
            });
  }

  /**
   * Returns the request options for the instance. Vert.x connects to {@code server}, and uses
   * {@code host} for TLS and the Host header.
   */
  private RequestOptions optionsFor(StorkInstance instance, RequestOptions options) {
    boolean isSecure = instance.isSecure() || options.isSsl();
    return new RequestOptions(options)
        .setServer(SocketAddress.inetSocketAddress(instance.getPort(), instance.getHost()))
        .setHost(isSecure ? host : Names.urlHost(instance.getHost()))
        .setPort(instance.getPort())
        .setSsl(isSecure);
  }

  /**
   * Hands the request to Quarkus for sending and ensures that the attempt is ended however the call
   * turns out.
   */
  private void send(Connected connected, Handler<AsyncResult<HttpClientRequest>> sender) {
    Report report = new Report(connected.attempt());
    request.setCallStatsCollector(report);
    // Record the failure before the caller sees it, so that a retry by the caller avoids this
    // instance.
    ClientRestHandler onFailure = failed -> report.recordEnd(failed.getThrowable());
    exchange.setAbortHandlerChain(
        Stream.concat(Stream.of(onFailure), Stream.of(exchange.getAbortHandlerChain()))
            .toArray(ClientRestHandler[]::new));
    sender.handle(Future.succeededFuture(connected.unsent()));
    // Quarkus drops a canceled request without calling back, so clean up here.
    if (exchange.isUserCanceled()) {
      connected.attempt().close();
      discard(connected.unsent());
    }
  }

  /** Returns the request's connection to the pool. */
  private static void discard(HttpClientRequest unsent) {
    unsent.exceptionHandler(reset -> {}).reset();
  }

  private <T> Future<T> onEventLoop(CompletableFuture<T> result) {
    return Future.fromCompletionStage(result, request.getContext());
  }

  /** The callback that Quarkus invokes when a response starts to arrive. */
  private final class Report extends StorkInstance {
    private final CallAttempt attempt;

    Report(CallAttempt attempt) {
      super(attempt.entry());
      this.attempt = attempt;
    }

    @Override
    public void recordEnd(@Nullable Throwable failure) {
      HttpClientResponse response = exchange.getVertxClientResponse();
      if (response != null) {
        attempt.end(response.statusCode());
      } else if (exchange.isUserCanceled() || !isOfNetwork(failure)) {
        // The instance isn't at fault. For example, the body may have failed to serialize.
        attempt.close();
      } else {
        attempt.end(CallOutcome.NO_RESPONSE);
      }
    }
  }

  private static boolean isOfNetwork(@Nullable Throwable failure) {
    Throwable cause = failure instanceof ProcessingException ? failure.getCause() : failure;
    return cause instanceof IOException || cause instanceof TimeoutException;
  }
}
