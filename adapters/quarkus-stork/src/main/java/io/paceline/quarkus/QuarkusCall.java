package io.paceline.quarkus;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.selection.CallAttempt;
import io.paceline.catalog.selection.CallOutcome;
import io.paceline.catalog.selection.Routing;
import io.paceline.concurrent.SharedThreads;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientResponse;
import jakarta.ws.rs.ProcessingException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jboss.resteasy.reactive.client.impl.ClientRequestContextImpl;
import org.jboss.resteasy.reactive.client.impl.RestClientRequestContext;
import org.jboss.resteasy.reactive.client.spi.ClientRestHandler;
import org.jspecify.annotations.Nullable;

/**
 * One call of Quarkus's REST client to a service. The client cannot send a request a second time,
 * so the call moves only beforehand: an instance that has not responded recently is probed first.
 * No method blocks an event loop.
 */
final class QuarkusCall {
  private static final long CANCELLATION_CHECK_MILLIS = 1_000;

  private final ClientRequestContextImpl request;
  private final RestClientRequestContext exchange;
  private final RecentResponses responses;

  QuarkusCall(ClientRequestContextImpl request, RecentResponses responses) {
    this.request = request;
    this.exchange = request.getRestClientRequestContext();
    this.responses = responses;
  }

  /** Suspends the request until it has an instance. */
  void start(CalledServices services, String service) {
    request.suspend();
    services
        .loaded(service)
        .thenApply(done -> begin(services, service))
        .thenCompose(
            first ->
                responses.contains(first.entry())
                    ? CompletableFuture.completedFuture(first)
                    : CompletableFuture.supplyAsync(() -> reachable(first), SharedThreads.EXECUTOR))
        .thenAccept(this::direct)
        .whenComplete((done, failure) -> resume(failure));
  }

  private CallAttempt begin(CalledServices services, String service) {
    Routing routing =
        request.getProperty(Routing.class.getName()) instanceof Routing own ? own : Routing.DEFAULT;
    try {
      return services.choosers().begin(service, routing);
    } catch (IOException e) {
      throw new ProcessingException(e);
    }
  }

  private static CallAttempt reachable(CallAttempt first) {
    CallAttempt attempt = first;
    while (true) {
      try {
        attempt.handOverWithoutRetry();
        return attempt;
      } catch (ConnectException e) {
        attempt = attempt.retry().orElseThrow(() -> new ProcessingException(e));
      }
    }
  }

  /** Points the request at the attempt's instance, and ends the attempt however the call ends. */
  private void direct(CallAttempt attempt) {
    Report report = new Report(attempt);
    request.setCallStatsCollector(report);
    // This runs before the caller sees the failure, so a call that it repeats avoids the instance.
    ClientRestHandler onFailure = failed -> report.recordEnd(failed.getThrowable());
    exchange.setAbortHandlerChain(
        Stream.concat(Stream.of(onFailure), Stream.of(exchange.getAbortHandlerChain()))
            .toArray(ClientRestHandler[]::new));
    closeIfCancelled(attempt);
    request.setUri(uriAt(report));
  }

  /** Quarkus never completes a call that is cancelled while it connects, so this has to poll. */
  private void closeIfCancelled(CallAttempt attempt) {
    Vertx vertx = request.getContext().owner();
    long timer =
        vertx.setPeriodic(
            CANCELLATION_CHECK_MILLIS,
            id -> {
              if (exchange.isUserCanceled()) {
                vertx.cancelTimer(id);
                attempt.close();
              }
            });
    exchange.getResult().whenComplete((response, failure) -> vertx.cancelTimer(timer));
  }

  private URI uriAt(StorkInstance instance) {
    URI uri = request.getUri();
    boolean isSecure = instance.isSecure() || uri.getScheme().equals("storks");
    return URI.create(
        (isSecure ? "https://" : "http://")
            + HostAndPort.of(instance.getHost(), instance.getPort())
            + uri.getRawPath()
            + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery()));
  }

  private void resume(@Nullable Throwable failure) {
    if (failure == null) {
      request.resume();
    } else {
      request.resume(failure instanceof CompletionException ? failure.getCause() : failure);
    }
  }

  /** Quarkus calls this when a response begins, and when it cannot connect. */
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
        responses.add(attempt.entry());
        attempt.end(response.statusCode());
      } else if (exchange.isUserCanceled() || !isOfNetwork(failure)) {
        attempt.close(); // for example, a later filter has rejected the request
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
