package io.paceline.spring;

import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.engine.CallAttempt;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.gateway.server.mvc.config.GatewayMvcProperties;
import org.springframework.cloud.gateway.server.mvc.handler.RestClientProxyExchange;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.AbstractClientHttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.util.UriComponentsBuilder;
import reactor.core.publisher.Mono;

/**
 * Reports and retries the calls of Spring Cloud Gateway on servlets (Server MVC). The attempts run
 * below the gateway's {@code RestClient}, so its filters and interceptors run once for each call. A
 * retry needs no copy of the body, because an attempt that was not sent has not read it.
 * Thread-safe.
 */
final class ServletGatewayAttempts extends RestClientProxyExchange {
  /** The request's attribute for the {@link ChosenInstance}, of which Spring keeps only the URL. */
  static final String CHOSEN = "io.paceline.chosenInstance";

  private static final Logger log = LoggerFactory.getLogger(ServletGatewayAttempts.class);

  /** Takes the choice through {@code RestClient}, to {@link #createRequest}. */
  private static final ThreadLocal<ChosenInstance> choice = new ThreadLocal<>();

  private ServletGatewayAttempts(
      RestClient client, ClientHttpRequestFactory transport, GatewayMvcProperties properties) {
    super(
        client
            .mutate()
            .requestFactory((url, method) -> createRequest(transport, url, method))
            .build(),
        properties);
  }

  static RestClientProxyExchange inPlaceOf(
      RestClientProxyExchange springs, GatewayMvcProperties properties) {
    Optional<RestClient> client = PrivateFields.read(springs, RestClient.class);
    Optional<ClientHttpRequestFactory> transport =
        client.flatMap(it -> PrivateFields.read(it, ClientHttpRequestFactory.class));
    if (transport.isEmpty()) {
      log.warn("could not find the gateway's HTTP client; its calls get no ejection and no retry");
      return springs;
    }
    return new ServletGatewayAttempts(client.orElseThrow(), transport.get(), properties);
  }

  /** Returns Spring's own failure for a call without an instance, with the reason as its cause. */
  static <T> Mono<T> unavailable(String host, NoInstanceException reason) {
    String message = "Unable to find instance for " + host;
    return Mono.error(
        new HttpServerErrorException(HttpStatus.SERVICE_UNAVAILABLE, message).initCause(reason));
  }

  @Override
  public ServerResponse exchange(Request request) {
    if (request.getServerRequest().attributes().get(CHOSEN) instanceof ChosenInstance chosen) {
      choice.set(chosen);
    }
    try {
      return super.exchange(request);
    } finally {
      choice.remove();
    }
  }

  private static ClientHttpRequest createRequest(
      ClientHttpRequestFactory transport, URI url, HttpMethod method) throws IOException {
    ChosenInstance chosen = choice.get();
    return chosen != null && chosen.isTargetOf(url)
        ? new ServiceRequest(transport, chosen, url, method)
        : transport.createRequest(url, method);
  }

  /** A request that becomes one request of the transport for each attempt. */
  private static final class ServiceRequest extends AbstractClientHttpRequest
      implements StreamingHttpOutputMessage {
    private final ClientHttpRequestFactory transport;
    private final ChosenInstance chosen;
    private final URI url;
    private final HttpMethod method;

    // Spring provides the body in one of these two ways.
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private @Nullable Body body;

    private volatile boolean isUploadUnfinished;

    ServiceRequest(
        ClientHttpRequestFactory transport, ChosenInstance chosen, URI url, HttpMethod method) {
      this.transport = transport;
      this.chosen = chosen;
      this.url = url;
      this.method = method;
    }

    @Override
    public URI getURI() {
      return url;
    }

    @Override
    public HttpMethod getMethod() {
      return method;
    }

    @Override
    protected OutputStream getBodyInternal(HttpHeaders headers) {
      return buffer;
    }

    @Override
    public void setBody(Body value) {
      body = value.repeatable() ? value : out -> upload(value, out);
    }

    private void upload(Body stream, OutputStream out) throws IOException {
      isUploadUnfinished = true;
      stream.writeTo(out);
      isUploadUnfinished = false;
    }

    @Override
    protected ClientHttpResponse executeInternal(HttpHeaders headers) throws IOException {
      if (buffer.size() > 0) {
        body = new RestTransport.BufferedBody(buffer.toByteArray());
      }
      return HttpAttempts.run(chosen, this::send);
    }

    private ClientHttpResponse send(ServiceInstance target, CallAttempt attempt)
        throws IOException {
      try {
        ClientHttpResponse response =
            new RestTransport(transport, chosen, attempt).execute(this, urlOf(target), body);
        attempt.end(response.getStatusCode().value());
        return response;
      } catch (IOException e) {
        if (isUploadUnfinished) { // or any client could eject instances by aborting its uploads
          attempt.close();
        }
        throw e;
      }
    }

    /** As in Spring's filter, the instance decides the scheme unless the route has changed it. */
    private URI urlOf(ServiceInstance target) {
      boolean isOfInstance = url.getScheme().equals(chosen.getUri().getScheme());
      return UriComponentsBuilder.fromUri(url)
          .scheme(isOfInstance ? target.getUri().getScheme() : url.getScheme())
          .host(target.getHost())
          .port(target.getPort())
          .build(/* encoded= */ true)
          .toUri();
    }
  }
}
