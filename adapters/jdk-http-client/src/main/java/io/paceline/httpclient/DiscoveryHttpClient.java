package io.paceline.httpclient;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.adapter.ServiceChoosers;
import io.paceline.catalog.adapter.ServiceUrls;
import io.paceline.catalog.selection.NoInstanceException;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.httpclient.attempt.ForwardingHttpClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes an {@link HttpClient} send a request for {@code http://orders/…} to an instance of that
 * service. Requests whose URL does not name a service, and WebSockets, go to the wrapped client
 * unchanged.
 *
 * <p>A URL names a service if it has no port, and its host has no dot and is not {@code localhost}.
 *
 * <p>A request that could not be sent, or that waits for a silent host, goes to another instance,
 * within the request's timeout. A call without an instance fails with a {@link
 * NoInstanceException}. See {@link ServiceChooser} for balancing and ejection.
 *
 * <p>Keep one wrapped client for the application. It closes neither the wrapped client nor the
 * catalog. Safe for use by many threads.
 */
public final class DiscoveryHttpClient {
  private DiscoveryHttpClient() {}

  /** Wraps a client, with the default chooser for each service. */
  public static HttpClient wrap(HttpClient client, ServiceCatalog catalog) {
    return wrap(client, catalog, service -> ServiceChooser.builder(catalog, service).build());
  }

  /**
   * Wraps a client.
   *
   * @param choosers returns the chooser of a service. Pass {@code paceline::service} to share the
   *     ejections with other clients, or build a chooser with a zone, a filter or a strategy
   */
  public static HttpClient wrap(
      HttpClient client, ServiceCatalog catalog, Function<String, ServiceChooser> choosers) {
    requireNonNull(catalog, "catalog");
    requireNonNull(choosers, "choosers");
    return new Wrapped(requireNonNull(client, "client"), catalog, new ServiceChoosers(choosers));
  }

  private static boolean namesService(URI uri) {
    return ServiceUrls.namesService(uri.getScheme(), uri.getHost(), uri.getPort());
  }

  private static final class Wrapped extends ForwardingHttpClient {
    private final HttpClient client;
    private final ServiceCatalog catalog;
    private final ServiceChoosers choosers;

    Wrapped(HttpClient client, ServiceCatalog catalog, ServiceChoosers choosers) {
      super(client);
      this.client = client;
      this.catalog = catalog;
      this.choosers = choosers;
    }

    @Override
    public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
        throws IOException, InterruptedException {
      return namesService(request.uri())
          ? await(sendAsync(request, handler))
          : client.send(request, handler);
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
        HttpRequest request, BodyHandler<T> handler, @Nullable PushPromiseHandler<T> pushes) {
      return namesService(request.uri())
          ? new HttpServiceCall<>(client, catalog, choosers, request, handler).sendAsync(pushes)
          : client.sendAsync(request, handler, pushes);
    }
  }
}
