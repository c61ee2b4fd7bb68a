package io.paceline.httpclient;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.Attempt.Delivery;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.ServiceChoosers;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One request to a service, including its retries. */
final class HttpServiceCall<T> {
  private final OwnedClients clients;
  private final ServiceChoosers choosers;
  private final HttpRequest request;
  private final BodyHandler<T> handler;
  private final String service;
  private final long begunNanos = System.nanoTime();
  private volatile boolean isSent;

  HttpServiceCall(
      OwnedClients clients,
      ServiceChoosers choosers,
      String service,
      HttpRequest request,
      BodyHandler<T> handler) {
    this.clients = clients;
    this.choosers = choosers;
    this.request = request;
    this.handler = requireNonNull(handler, "handler");
    this.service = service;
  }

  HttpResponse<T> send() throws IOException, InterruptedException {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    try {
      clients.admit(ended);
      return sendWithRetries();
    } finally {
      ended.complete(null);
    }
  }

  private HttpResponse<T> sendWithRetries() throws IOException, InterruptedException {
    Attempt next = choosers.begin(service, RoutedRequest.routingOf(request), timeout());
    while (true) {
      try (Attempt attempt = next) {
        try {
          ServiceEntry instance = attempt.entry();
          String host =
              needsLookup(instance)
                  ? InetAddress.getByName(instance.address()).getHostAddress()
                  : instance.address();
          return sender().send(requestTo(host, instance.port()), reportingTo(attempt));
        } catch (IOException e) {
          IOException failure = described(attempt, e);
          next = retry(attempt, failure).orElseThrow(() -> failure);
        }
      }
    }
  }

  CompletableFuture<HttpResponse<T>> sendAsync(@Nullable PushPromiseHandler<T> pushes) {
    CompletableFuture<HttpResponse<T>> result = new CallFuture<>(null);
    try {
      clients.admit(result);
      begin(pushes, result);
    } catch (IOException e) {
      result.completeExceptionally(e);
    } catch (RuntimeException e) {
      result.completeExceptionally(e); // or a shutdown would wait for it indefinitely
      throw e;
    }
    return result;
  }

  private void begin(
      @Nullable PushPromiseHandler<T> pushes, CompletableFuture<HttpResponse<T>> result) {
    choosers
        .beginAsync(service, RoutedRequest.routingOf(request), timeout())
        .whenComplete(
            (attempt, failure) -> {
              if (failure == null) {
                sendAsync(attempt, pushes, result);
              } else {
                result.completeExceptionally(failure);
              }
            });
  }

  private void sendAsync(
      Attempt attempt,
      @Nullable PushPromiseHandler<T> pushes,
      CompletableFuture<HttpResponse<T>> result) {
    CompletableFuture<String> host =
        needsLookup(attempt.entry())
            ? attempt.resolve().thenApply(InetAddress::getHostAddress)
            : CompletableFuture.completedFuture(attempt.entry().address());
    host.whenComplete((_, _) -> start(attempt, host, pushes, result));
  }

  private void start(
      Attempt attempt,
      CompletableFuture<String> host,
      @Nullable PushPromiseHandler<T> pushes,
      CompletableFuture<HttpResponse<T>> result) {
    if (result.isDone()) {
      attempt.close();
      return;
    }
    CompletableFuture<HttpResponse<T>> exchange = exchange(attempt, host, pushes);
    result.whenComplete(
        (_, failure) -> {
          // Treat orTimeout() on the returned future like a request timeout.
          boolean timedOut = failure instanceof TimeoutException;
          attempt.end(timedOut ? CallOutcome.NO_RESPONSE : CallOutcome.CANCELLED);
          if (!exchange.isDone()) {
            exchange.cancel(true);
          }
        });
    exchange.whenComplete(
        (response, failure) -> {
          if (failure == null) {
            result.complete(response);
            return;
          }
          Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
          try {
            if (cause instanceof IOException e) {
              IOException described = described(attempt, e);
              retry(attempt, described)
                  .ifPresentOrElse(
                      retry -> sendAsync(retry, pushes, result),
                      () -> result.completeExceptionally(new CompletionException(described)));
            } else {
              result.completeExceptionally(failure);
            }
          } catch (RuntimeException e) { // thrown by the application's filter or strategy
            result.completeExceptionally(e);
          }
        });
  }

  private CompletableFuture<HttpResponse<T>> exchange(
      Attempt attempt, CompletableFuture<String> host, @Nullable PushPromiseHandler<T> pushes) {
    try {
      return sender()
          .sendAsync(requestTo(host.join(), attempt.entry().port()), reportingTo(attempt), pushes);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private HttpClient sender() throws IOException {
    return isHttps() ? clients.named(request.uri().getHost()) : clients.original();
  }

  private boolean isHttps() {
    return request.uri().getScheme().equalsIgnoreCase("https");
  }

  /**
   * Returns whether the instance's host name must be resolved first. The JDK sends the service name
   * in the TLS handshake only if the URI contains an IP address.
   */
  private boolean needsLookup(ServiceEntry instance) {
    return isHttps() && !NamedTlsClients.isIpAddress(instance.address());
  }

  private Optional<Attempt> retry(Attempt failed, IOException failure) {
    if (clients.isStopped()) {
      failed.close(); // other clients may share the chooser, and the instance is not at fault
      return Optional.empty();
    }
    if (isSent && CallOutcome.ofFailure(failure) == CallOutcome.CONNECT_FAILURE) {
      // The request was already sent, so this was a second connection, probably for a redirect.
      failed.close();
    }
    // When the request timeout expires, the client may report it as a connect timeout.
    if (isSent || timeLeft().filter(Duration::isZero).isPresent()) {
      return failed.retry(failure, Delivery.MAYBE_SENT);
    }
    return failed.retry(
        failure,
        request.bodyPublisher().isPresent()
            ? Delivery.UNSENT
            : Delivery.ofMethod(request.method()));
  }

  /** Adds the chosen instance to a connect failure's message, because the JDK omits the address. */
  private IOException described(Attempt attempt, IOException failure) {
    // Wrap the ConnectException, or callers might assume that it is safe to retry.
    if (isSent && failure instanceof ConnectException) {
      return new IOException("could not connect again after the request was sent", failure);
    }
    if (!(failure instanceof ConnectException) || failure.getMessage() != null) {
      return failure;
    }
    IOException named = new ConnectException("could not connect to " + attempt);
    named.initCause(failure);
    return named;
  }

  private Duration timeout() {
    return request.timeout().orElse(ChronoUnit.FOREVER.getDuration());
  }

  private Optional<Duration> timeLeft() {
    return request
        .timeout()
        .map(timeout -> timeout.minusNanos(System.nanoTime() - begunNanos))
        .map(left -> left.isNegative() ? Duration.ZERO : left);
  }

  private BodyHandler<T> reportingTo(Attempt attempt) {
    return response -> {
      attempt.end(response.statusCode());
      return handler.apply(response);
    };
  }

  private HttpRequest requestTo(String host, int port) throws IOException {
    URI uri = request.uri();
    HostAndPort address = HostAndPort.of(host, port);
    String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
    HttpRequest.Builder copy = HttpRequest.newBuilder(request, (_, _) -> true);
    try {
      copy.uri(URI.create(uri.getScheme() + "://" + address + uri.getRawPath() + query));
    } catch (IllegalArgumentException _) {
      throw new ConnectException("the address " + address + " is not valid in a URI");
    }
    // Add a nanosecond because the builder rejects a zero timeout.
    timeLeft().ifPresent(left -> copy.timeout(left.plusNanos(1)));
    request
        .bodyPublisher()
        .ifPresent(body -> copy.method(request.method(), new ObservedBody(body)));
    return copy.build();
  }

  /**
   * Detects when the request is sent. The JDK needs the body length to write the headers, and only
   * asks for it after connecting and completing the TLS handshake. If a future JDK asked earlier,
   * we would retry less often, but never unsafely. Requests without a body are not wrapped, because
   * some servers reject a GET with a Content-Length.
   */
  private final class ObservedBody implements BodyPublisher {
    private final BodyPublisher body;

    ObservedBody(BodyPublisher body) {
      this.body = body;
    }

    @Override
    public long contentLength() {
      isSent = true;
      return body.contentLength();
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
      body.subscribe(subscriber);
    }
  }

  /**
   * The result of an asynchronous call. Canceling a dependent future also cancels the call, as it
   * does with the JDK's own client.
   */
  private static final class CallFuture<V> extends CompletableFuture<V> {
    private final @Nullable CompletableFuture<?> source;

    CallFuture(@Nullable CompletableFuture<?> source) {
      this.source = source;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new CallFuture<>(source == null ? this : source);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      boolean cancelled = super.cancel(mayInterruptIfRunning);
      if (cancelled && mayInterruptIfRunning && source != null) {
        source.cancel(true);
      }
      return cancelled;
    }
  }
}
