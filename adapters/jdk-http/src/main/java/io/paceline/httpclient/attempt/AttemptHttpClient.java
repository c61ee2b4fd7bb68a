package io.paceline.httpclient.attempt;

import io.paceline.catalog.balancer.engine.CallAttempt;
import io.paceline.common.validation.Names;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.nio.ByteBuffer;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * A client for one request, which it sends as a {@linkplain CallAttempt#watch watched attempt}.
 *
 * <p>The JDK has no listener for the moment at which a request is written. But it cannot write the
 * headers without the length of the body, and it asks for that only after it has connected and
 * completed the TLS handshake. So every request gets a body, if only an empty one, that marks the
 * attempt as sent. A JDK that asked earlier would cause fewer retries, but never a wrong one.
 */
public final class AttemptHttpClient extends ForwardingHttpClient {
  private final HttpClient client;
  private final CallAttempt attempt;
  private final String host;

  /**
   * Sends through the given client. The caller must end the attempt.
   *
   * @param host the host of the URL that the application has called. The request has the instance's
   *     address instead, but HTTPS sends and verifies this name
   */
  public AttemptHttpClient(HttpClient client, CallAttempt attempt, String host) {
    super(client);
    this.client = client;
    this.attempt = attempt;
    this.host = host;
  }

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    return await(sendAsync(request, handler));
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler, @Nullable PushPromiseHandler<T> pushes) {
    URI uri = request.uri();
    boolean needsName = Names.equal(uri.getScheme(), "https") && !host.equals(uri.getHost());
    HttpClient sender = needsName ? NamedTlsClients.of(client, host) : client;
    BodyPublisher body = new MarkingBody(request.bodyPublisher().orElseGet(BodyPublishers::noBody));
    HttpRequest.Builder marking =
        HttpRequest.newBuilder(request, (name, value) -> true).method(request.method(), body);

    CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();
    attempt.setProxied(isProxied(uri));
    attempt.watch(result::completeExceptionally);
    (needsName ? NamedTlsClients.withIpAddress(uri) : CompletableFuture.completedFuture(uri))
        .thenCompose(
            target -> {
              var exchange = sender.sendAsync(marking.uri(target).build(), handler, pushes);
              result.whenComplete((response, failure) -> cancelUnlessDone(exchange));
              return exchange;
            })
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                result.complete(response);
              } else {
                result.completeExceptionally(failure);
              }
            });
    return result;
  }

  private static void cancelUnlessDone(CompletableFuture<?> exchange) {
    if (!exchange.isDone()) {
      exchange.cancel(true);
    }
  }

  private boolean isProxied(URI uri) {
    ProxySelector proxies = client.proxy().orElseGet(ProxySelector::getDefault);
    return proxies != null
        && proxies.select(uri).stream().limit(1).anyMatch(it -> it.type() == Proxy.Type.HTTP);
  }

  private final class MarkingBody implements BodyPublisher {
    private final BodyPublisher body;

    MarkingBody(BodyPublisher body) {
      this.body = body;
    }

    @Override
    public long contentLength() {
      if (!attempt.markSent()) {
        throw new CancellationException("the attempt was given up");
      }
      return body.contentLength();
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
      body.subscribe(subscriber);
    }
  }
}
