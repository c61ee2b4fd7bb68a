package io.paceline.spring.consul;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.paceline.Paceline;
import io.paceline.catalog.Bytes;
import io.paceline.http.HttpApi;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpReply;
import io.paceline.spring.PacelineLifecycle;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpRequest;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Answers the requests of a Spring HTTP client with Consul's HTTP API, called in this process
 * without a socket (ADR 41). Thread-safe.
 */
final class EmbeddedAgent implements ClientHttpRequestInterceptor {
  private final Supplier<HttpApi> api;

  EmbeddedAgent(PacelineLifecycle lifecycle) {
    this.api = lifecycle.derived(EmbeddedAgent::api);
  }

  private static HttpApi api(Paceline paceline) {
    return HttpApi.builder(paceline.catalog(), paceline.registry(), paceline.name())
        .gossip(paceline.node())
        .datacenter(paceline.datacenter())
        .checkTargets(CheckTargets.ANYWHERE)
        .build();
  }

  @Override
  public ClientHttpResponse intercept(
      HttpRequest request, byte[] body, ClientHttpRequestExecution network) throws IOException {
    QueryStringDecoder uri = new QueryStringDecoder(request.getURI());
    if (uri.path().startsWith("/v1/kv/")) {
      throw new UnsupportedOperationException(
          "could not access "
              + uri.path()
              + ": the embedded Paceline node has no key/value store, which needs Consul servers");
    }
    // Spring Cloud Consul 5.1 fires events with POST, which Consul's API does not accept.
    HttpMethod method =
        request.getMethod().equals(HttpMethod.POST) ? HttpMethod.PUT : request.getMethod();
    HttpCall call = HttpCall.of(method.name(), uri.path(), "", uri.parameters(), Bytes.wrap(body));
    try {
      return Response.of(api.get().handle(call).toCompletableFuture().get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + uri.path());
    } catch (ExecutionException e) {
      throw new IOException("could not answer " + uri.path(), e);
    }
  }

  /** The components are named after the methods that they implement. */
  private record Response(HttpStatus getStatusCode, HttpHeaders getHeaders, InputStream getBody)
      implements ClientHttpResponse {
    static Response of(HttpReply reply) {
      HttpHeaders headers = new HttpHeaders();
      headers.setAll(reply.headers());
      return new Response(
          HttpStatus.valueOf(reply.status()),
          headers,
          new ByteArrayInputStream(reply.body().toByteArray()));
    }

    @Override
    public String getStatusText() {
      return getStatusCode.getReasonPhrase();
    }

    @Override
    public void close() {}
  }
}
