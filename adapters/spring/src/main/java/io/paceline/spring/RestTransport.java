package io.paceline.spring;

import static io.paceline.spring.PrivateFields.read;
import static io.paceline.spring.PrivateFields.replace;

import io.paceline.catalog.balancer.engine.CallAttempt;
import io.paceline.httpclient.attempt.AttemptHttpClient;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpTimeoutException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BiPredicate;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.loadbalancer.BlockingLoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.DeferringLoadBalancerInterceptor;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpRequest;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.StreamingHttpOutputMessage.Body;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;

/**
 * Sends one attempt of {@code RestClient} or {@code RestTemplate} with the application's client.
 */
final class RestTransport implements ClientHttpRequestExecution {
  /*
   * An interceptor cannot see when a request is written, and Spring has no API that leads from it
   * to the transport. So this class reads the request factory from a private field of the
   * intercepted request, and takes the place of the last step of Spring's chain. It changes only
   * objects that belong to this one request. If a field is missing, as it may be in a later Spring,
   * the attempt runs through Spring's own chain. It is then retried in fewer cases, never in more.
   */

  private static final String REACTOR_REQUEST = "ReactorClientHttpRequest";

  private final ClientHttpRequestFactory factory;
  private final ChosenInstance chosen;
  private final CallAttempt attempt;

  RestTransport(ClientHttpRequestFactory factory, ChosenInstance chosen, CallAttempt attempt) {
    this.factory = factory;
    this.chosen = chosen;
    this.attempt = attempt;
  }

  /**
   * Returns the rest of the chain after the load balancer's interceptor, for one attempt.
   *
   * @param springs the rest of the chain as Spring has built it
   */
  static ClientHttpRequestExecution of(
      HttpRequest intercepted,
      ClientHttpRequestExecution springs,
      ChosenInstance chosen,
      CallAttempt attempt) {
    HttpRequest original = intercepted;
    while (original instanceof HttpRequestWrapper wrapper) {
      original = wrapper.getRequest();
    }
    List<?> interceptors = read(original, List.class).map(it -> (List<?>) it).orElse(List.of());
    Optional<ClientHttpRequestFactory> factory = factoryOf(original);
    if (factory.isPresent()) {
      ClientHttpRequestExecution chain = new RestTransport(factory.get(), chosen, attempt);
      for (int i = interceptors.size() - 1; i >= 0; i--) {
        if (!(interceptors.get(i) instanceof ClientHttpRequestInterceptor interceptor)) {
          break;
        }
        if (interceptor instanceof BlockingLoadBalancerInterceptor
            || interceptor instanceof DeferringLoadBalancerInterceptor) {
          return chain;
        }
        ClientHttpRequestExecution later = chain;
        chain = (request, body) -> interceptor.intercept(request, body, later);
      }
    }
    return (request, body) -> {
      chosen.tlsName(request.getURI()).ifPresent(name -> name.reportUnsupported(springs));
      HttpAttempts.handOver(attempt, request.getMethod().name(), /* isProvable= */ false);
      return springs.execute(request, body);
    };
  }

  /** Since Spring 7, a predicate of the request says whether its response is buffered. */
  @SuppressWarnings("unchecked") // the type of Spring's field
  private static Optional<ClientHttpRequestFactory> factoryOf(HttpRequest request) {
    boolean isBuffered =
        read(request, BiPredicate.class)
            .filter(
                it ->
                    ((BiPredicate<URI, HttpMethod>) it).test(request.getURI(), request.getMethod()))
            .isPresent();
    return read(request, ClientHttpRequestFactory.class)
        .map(factory -> isBuffered ? new BufferingClientHttpRequestFactory(factory) : factory);
  }

  @Override
  public ClientHttpResponse execute(HttpRequest request, byte[] body) throws IOException {
    ClientHttpRequest sent = copy(request, request.getURI());
    if (body.length == 0) {
      return send(sent, null);
    }
    if (sent.getHeaders().getContentLength() >= 0) {
      sent.getHeaders().setContentLength(body.length); // an interceptor may have replaced it
    }
    return send(sent, new BufferedBody(body));
  }

  /** Sends a request to the given URL in place of its own, with a body that may be a stream. */
  ClientHttpResponse execute(HttpRequest request, URI url, @Nullable Body body) throws IOException {
    return send(copy(request, url), body);
  }

  private ClientHttpRequest copy(HttpRequest request, URI url) throws IOException {
    ClientHttpRequest copy = factory.createRequest(url, request.getMethod());
    request.getHeaders().forEach((name, values) -> copy.getHeaders().addAll(name, values));
    copy.getAttributes().putAll(request.getAttributes());
    return copy;
  }

  private ClientHttpResponse send(ClientHttpRequest request, @Nullable Body body)
      throws IOException {
    boolean isBodyWatched = false;
    if (body != null && request instanceof StreamingHttpOutputMessage streaming) {
      streaming.setBody(new MarkingBody(body));
      isBodyWatched = true;
    } else if (body != null) { // this uses up a stream, which rules out a retry
      (body.repeatable() ? body : new MarkingBody(body)).writeTo(request.getBody());
    }
    ClientHttpRequest transport = withoutBuffering(request);
    Optional<TlsName> tlsName = chosen.tlsName(request.getURI());
    String host = tlsName.map(TlsName::name).orElse(request.getURI().getHost());
    if (!replace(transport, HttpClient.class, jdk -> new AttemptHttpClient(jdk, attempt, host))) {
      if (tlsName.isPresent() && !setTlsName(transport, tlsName.get())) {
        tlsName.get().reportUnsupported(transport);
      }
      read(transport, HttpURLConnection.class)
          .filter(connection -> connection.getConnectTimeout() == 0)
          .ifPresent(it -> it.setConnectTimeout((int) HttpAttempts.CONNECT_TIMEOUT.toMillis()));
      if (isBodyWatched && transport.getClass().getSimpleName().equals(REACTOR_REQUEST)) {
        isBodyWatched = markSentWithHeaders(transport);
      }
      HttpAttempts.handOver(attempt, request.getMethod().name(), isBodyWatched);
    }
    try {
      return request.execute();
    } catch (CancellationException e) {
      // Spring's timeout cancels the JDK's call, and Spring 6.2.7 does not always translate that.
      IOException timeout = new HttpTimeoutException("Request timed out");
      timeout.initCause(e);
      throw timeout;
    }
  }

  /**
   * Reactor Netty reads the body on another thread, so an instance may respond to the headers
   * before then. Returns false if the request's client could not be replaced.
   */
  private boolean markSentWithHeaders(ClientHttpRequest request) {
    return replace(
        request,
        reactor.netty.http.client.HttpClient.class,
        client -> client.doOnRequest((headers, connection) -> attempt.markSent()));
  }

  private static ClientHttpRequest withoutBuffering(ClientHttpRequest request) {
    return read(request, ClientHttpRequest.class)
        .map(RestTransport::withoutBuffering)
        .orElse(request);
  }

  /** Returns false if the transport is unknown. Spring's classes for them are not public. */
  private static boolean setTlsName(ClientHttpRequest request, TlsName name) {
    if (read(request, HttpURLConnection.class).orElse(null) instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(UrlConnectionTls.named(https.getSSLSocketFactory(), name));
      return true;
    }
    return switch (request.getClass().getSimpleName()) {
      case "HttpComponentsClientHttpRequest" -> ApacheTls.install(request, name);
      case REACTOR_REQUEST ->
          replace(
              request,
              reactor.netty.http.client.HttpClient.class,
              client -> ReactorNettyTls.named(client, name));
      default -> false;
    };
  }

  /** A transport reads a body only after it has connected, and before it follows a redirect. */
  private final class MarkingBody implements Body {
    private final Body body;

    MarkingBody(Body body) {
      this.body = body;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      if (!attempt.markSent()) {
        throw new IOException("the attempt was given up");
      }
      body.writeTo(out);
    }

    @Override
    public boolean repeatable() {
      return body.repeatable();
    }
  }

  /** A body that is in memory, so that each attempt can write it. */
  static final class BufferedBody implements Body {
    private final byte[] bytes;

    BufferedBody(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      out.write(bytes);
    }

    @Override
    public boolean repeatable() {
      return true;
    }
  }
}
