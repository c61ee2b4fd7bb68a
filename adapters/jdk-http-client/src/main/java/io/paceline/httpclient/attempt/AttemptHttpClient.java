package io.paceline.httpclient.attempt;

import io.paceline.catalog.selection.CallAttempt;
import java.io.IOException;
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

  /** Sends through the given client. The caller must end the attempt. */
  public AttemptHttpClient(HttpClient client, CallAttempt attempt) {
    super(client);
    this.client = client;
    this.attempt = attempt;
  }

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    return await(sendAsync(request, handler));
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler, @Nullable PushPromiseHandler<T> pushes) {
    BodyPublisher body = new MarkingBody(request.bodyPublisher().orElseGet(BodyPublishers::noBody));
    HttpRequest marking =
        HttpRequest.newBuilder(request, (name, value) -> true)
            .method(request.method(), body)
            .build();
    CompletableFuture<IOException> givenUp = new CompletableFuture<>();
    attempt.watch(givenUp::complete);
    CompletableFuture<HttpResponse<T>> exchange = client.sendAsync(marking, handler, pushes);
    CompletableFuture<HttpResponse<T>> result = exchange.copy(); // cancelling it cancels both
    givenUp.thenAccept(
        reason -> {
          result.completeExceptionally(reason);
          exchange.cancel(true);
        });
    return result;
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
