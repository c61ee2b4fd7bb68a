package io.paceline.httpclient;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.adapter.ServiceChoosers;
import io.paceline.catalog.adapter.ServiceUrls;
import io.paceline.catalog.selection.NoInstanceException;
import io.paceline.catalog.selection.ServiceChooser;
import java.io.IOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * An {@link HttpClient} that sends a request for {@code http://orders/…} to an instance of that
 * service. Requests whose URL does not name a service, and WebSockets, go to the wrapped client
 * unchanged.
 *
 * <p>A URL names a service if it has no port, and its host has no dot and is not {@code localhost}.
 *
 * <p>A request that could not be sent goes to another instance, within the request's timeout. A
 * call without an instance fails with a {@link NoInstanceException}. See {@link ServiceChooser} for
 * balancing and ejection.
 *
 * <p>Keep one for the application. It closes neither the wrapped client nor the catalog. Safe for
 * use by many threads.
 */
public final class DiscoveryHttpClient extends HttpClient {
  private final HttpClient client;
  private final ServiceCatalog catalog;
  private final ServiceChoosers choosers;

  private DiscoveryHttpClient(HttpClient client, ServiceCatalog catalog, ServiceChoosers choosers) {
    this.client = client;
    this.catalog = catalog;
    this.choosers = choosers;
  }

  /**
   * Wraps a client, with the default chooser for each service.
   *
   * @throws IllegalArgumentException if the client follows redirects
   */
  public static HttpClient wrap(HttpClient client, ServiceCatalog catalog) {
    return wrap(client, catalog, service -> ServiceChooser.builder(catalog, service).build());
  }

  /**
   * Wraps a client.
   *
   * @param choosers returns the chooser of a service. Pass {@code paceline::service} to share the
   *     ejections with other clients, or build a chooser with a zone, a filter or a strategy
   * @throws IllegalArgumentException if the client follows redirects
   */
  public static HttpClient wrap(
      HttpClient client, ServiceCatalog catalog, Function<String, ServiceChooser> choosers) {
    requireNonNull(catalog, "catalog");
    requireNonNull(choosers, "choosers");
    if (client.followRedirects() != Redirect.NEVER) {
      throw new IllegalArgumentException(
          "followRedirects ("
              + client.followRedirects()
              + ") must be NEVER: a connect failure after a redirect looks like an unsent request,"
              + " which would be sent again");
    }
    return new DiscoveryHttpClient(client, catalog, new ServiceChoosers(choosers));
  }

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    return namesService(request.uri())
        ? new HttpServiceCall<>(client, catalog, choosers, request, handler).send()
        : client.send(request, handler);
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler) {
    return sendAsync(request, handler, null);
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler, @Nullable PushPromiseHandler<T> pushes) {
    return namesService(request.uri())
        ? new HttpServiceCall<>(client, catalog, choosers, request, handler).sendAsync(pushes)
        : client.sendAsync(request, handler, pushes);
  }

  private static boolean namesService(URI uri) {
    return ServiceUrls.namesService(uri.getScheme(), uri.getHost(), uri.getPort());
  }

  @Override
  public WebSocket.Builder newWebSocketBuilder() {
    return client.newWebSocketBuilder();
  }

  @Override
  public Optional<CookieHandler> cookieHandler() {
    return client.cookieHandler();
  }

  @Override
  public Optional<Duration> connectTimeout() {
    return client.connectTimeout();
  }

  @Override
  public Redirect followRedirects() {
    return client.followRedirects();
  }

  @Override
  public Optional<ProxySelector> proxy() {
    return client.proxy();
  }

  @Override
  public SSLContext sslContext() {
    return client.sslContext();
  }

  @Override
  public SSLParameters sslParameters() {
    return client.sslParameters();
  }

  @Override
  public Optional<Authenticator> authenticator() {
    return client.authenticator();
  }

  @Override
  public Version version() {
    return client.version();
  }

  @Override
  public Optional<Executor> executor() {
    return client.executor();
  }
}
