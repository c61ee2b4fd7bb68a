package io.paceline.okhttp;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.ServiceHosts;
import io.paceline.catalog.balancer.adapter.ServiceChoosers;
import io.paceline.catalog.balancer.engine.CallAttempt;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import okhttp3.Call;
import okhttp3.Dns;
import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * Makes OkHttp send a request for {@code http://orders/…} to an instance of that service. Requests
 * whose URL does not name a service are not changed.
 *
 * <p>A URL names a service if it has no port, and its host has no dot and is not {@code localhost}.
 * {@link ServiceHosts} adds other hosts. With HTTPS, the certificate must be valid for the URL's
 * host. To give a single request a hash key or a filter, add a {@link Routing} as its tag; with
 * Retrofit, declare a parameter {@code @Tag Routing}.
 *
 * <p>It needs OkHttp 5.4 or later. With an older one, {@code install} throws an {@link
 * IllegalStateException} that says how to change the build.
 *
 * <p>A request that could not be sent, or that waits for a silent host, goes to another instance. A
 * call without an instance fails with a {@link NoInstanceException}. See {@link ServiceChooser} for
 * balancing and ejection. Safe for use by many threads.
 */
public final class DiscoveryInterceptor {
  /*
   * The URL keeps its host and gets the instance's port; a Dns for the attempt supplies the address.
   * So TLS, cookies and the Host header use the service's name. OkHttp pools connections by host,
   * port and Dns, which keeps those of different instances apart.
   *
   * An exception does not tell whether the request was sent, because OkHttp follows redirects and
   * retries by itself. A network interceptor does: it runs only once there is a connection. Until
   * then, the attempt can be given up by closing its socket.
   */

  private final ServiceChoosers choosers;
  private final ServiceHosts hosts;
  private final PooledSockets sockets = new PooledSockets();

  /** Not a tag of the request, which a later interceptor could lose by building a new one. */
  private final Map<Call, Delivery> deliveries = new ConcurrentHashMap<>();

  private DiscoveryInterceptor(ServiceChoosers choosers, ServiceHosts hosts) {
    this.choosers = choosers;
    this.hosts = hosts;
  }

  /**
   * Adds the interceptors to a builder, with the default chooser for each service. Application
   * interceptors that were added earlier run once for each call, later ones once for each attempt.
   *
   * @return the same builder
   */
  public static OkHttpClient.Builder install(OkHttpClient.Builder client, ServiceCatalog catalog) {
    requireNonNull(catalog, "catalog");
    return install(
        client, service -> ServiceChooser.builder(catalog, service).build(), ServiceHosts.DEFAULT);
  }

  /**
   * Adds the interceptors to a builder, with your own choosers or hosts.
   *
   * @param choosers returns the chooser of a service. Pass {@code paceline::service} to share the
   *     ejections with other clients, or build a chooser with a zone, a filter or a strategy
   * @param hosts the hosts that stand for services; usually {@link ServiceHosts#DEFAULT}
   * @return the same builder
   */
  public static OkHttpClient.Builder install(
      OkHttpClient.Builder client, Function<String, ServiceChooser> choosers, ServiceHosts hosts) {

    requireSupportedVersion();
    DiscoveryInterceptor discovery =
        new DiscoveryInterceptor(
            new ServiceChoosers(requireNonNull(choosers, "choosers")),
            requireNonNull(hosts, "hosts"));
    return client.addInterceptor(discovery::onCall).addNetworkInterceptor(discovery::onConnected);
  }

  /** OkHttp 4 has another artifact name than 5, so Maven keeps both, and the first one wins. */
  private static void requireSupportedVersion() {
    try {
      Interceptor.Chain.class.getMethod("withDns", Dns.class);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(
          "paceline-okhttp needs OkHttp 5.4 or later, but an older one comes first on the class"
              + " path; import com.squareup.okhttp3:okhttp-bom 5.4.0 or later, or exclude"
              + " com.squareup.okhttp3:okhttp from the dependency that brings it, such as Retrofit",
          e);
    }
  }

  private Response onCall(Interceptor.Chain chain) throws IOException {
    String service = serviceOf(chain.request().url()).orElse(null);
    if (service == null) {
      return chain.proceed(chain.request());
    }
    long begunNanos = System.nanoTime();
    CallAttempt next = begin(service, chain.request());
    while (true) {
      try (CallAttempt attempt = next) {
        Delivery delivery = new Delivery(attempt);
        deliveries.put(chain.call(), delivery);
        try {
          Response response = send(chain, delivery);
          // An interceptor may send the response's request again; it must name the service.
          return response.priorResponse() != null
              ? response
              : response.newBuilder().request(chain.request()).build();
        } catch (IOException e) {
          if (isAbandoned(chain.call(), begunNanos) || delivery.isFromAnInterceptor(e)) {
            throw e;
          }
          attempt.fail(e);
          if (chain.call().isCanceled()) {
            throw e;
          }
          if (attempt.isSent() && e instanceof ConnectException) { // which would invite a retry
            throw new IOException("could not connect again after the request was sent", e);
          }
          next = attempt.retry().orElseThrow(() -> delivery.explain(e));
        } finally {
          deliveries.remove(chain.call());
        }
      }
    }
  }

  private CallAttempt begin(String service, Request request) throws IOException {
    try {
      choosers.loaded(service).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while loading " + service);
    } catch (ExecutionException e) {
      throw new IOException("could not load " + service, e.getCause());
    }
    return choosers.begin(service, requireNonNullElse(request.tag(Routing.class), Routing.DEFAULT));
  }

  private Response send(Interceptor.Chain chain, Delivery delivery) throws IOException {
    delivery.attempt.setProxied(false);
    delivery.attempt.watch(delivery::abort);
    ServiceEntry instance = delivery.attempt.entry();
    if (instance.port() == 0) {
      throw new ConnectException("instance " + instance.instance().id() + " has no port");
    }
    Request original = chain.request();
    HttpUrl url = original.url().newBuilder().port(instance.port()).build();
    Request request = original.newBuilder().url(url).build();
    Interceptor.Chain toInstance =
        ServerNameSockets.install(chain)
            .withDns(new InstanceDns(url.host(), instance.address(), chain.getDns()))
            .withProxy(null) // a fixed proxy would override the selector
            .withProxySelector(new ServiceProxySelector(url.host(), chain))
            .withSocketFactory(new AttemptSockets(chain.getSocketFactory(), delivery::onNewSocket));
    while (true) {
      try {
        return toInstance.proceed(request);
      } catch (PooledSockets.ClosedByPeerException e) {
        if (delivery.attempt.isSent()) {
          throw e;
        }
        // Nothing was written, and the pool has one connection less: try the next, or a new one.
      }
    }
  }

  private Response onConnected(Interceptor.Chain chain) throws IOException {
    Request request = chain.request();
    Delivery delivery = deliveries.get(chain.call());
    if (delivery == null) {
      return chain.proceed(request);
    }
    sockets.requireOpen(requireNonNull(chain.connection()));
    if (!delivery.attempt.markSent()) {
      throw new ConnectException("the attempt was given up");
    }
    Response response = chain.proceed(request);
    delivery.attempt.end(response.code());
    return chain.getFollowRedirects() ? withRedirectToSameInstance(response) : response;
  }

  /** OkHttp would follow a redirect to the service's name at the instance's port 80. */
  private Response withRedirectToSameInstance(Response response) {
    HttpUrl url = response.request().url();
    String location = response.isRedirect() ? response.header("Location") : null;
    HttpUrl target = location == null ? null : url.resolve(location);
    if (target == null
        || serviceOf(target).isEmpty()
        || !target.host().equals(url.host())
        || !target.scheme().equals(url.scheme())) {
      return response;
    }
    HttpUrl atInstance = target.newBuilder().port(url.port()).build();
    return response.newBuilder().header("Location", atInstance.toString()).build();
  }

  /**
   * Whether the application gave up. OkHttp's call timeout cancels the call too, and can be told
   * apart only by the time. Its timer starts before the interceptors, hence the margin.
   */
  private static boolean isAbandoned(Call call, long begunNanos) {
    long timeoutNanos = call.timeout().timeoutNanos();
    boolean isLate = timeoutNanos > 0 && System.nanoTime() - begunNanos > timeoutNanos / 2;
    return Thread.currentThread().isInterrupted() || (call.isCanceled() && !isLate);
  }

  private Optional<String> serviceOf(HttpUrl url) {
    return hosts.serviceOf(url.scheme(), url.host(), url.port());
  }

  /** An attempt and its sockets. OkHttp may connect on another thread than that of the call. */
  private static final class Delivery {
    final CallAttempt attempt;

    // Guarded by this.
    private final List<Socket> sockets = new ArrayList<>();
    private @Nullable ConnectException reason;

    Delivery(CallAttempt attempt) {
      this.attempt = attempt;
    }

    synchronized void onNewSocket(Socket socket) {
      sockets.add(socket);
      if (reason != null) {
        abort(reason);
      }
    }

    synchronized void abort(ConnectException why) {
      reason = why;
      for (Socket socket : sockets) {
        try {
          socket.close();
        } catch (IOException e) {
          why.addSuppressed(e);
        }
      }
    }

    /** Whether the failure came before OkHttp had tried to reach the instance. */
    boolean isFromAnInterceptor(IOException failure) {
      boolean isBadAddress = attempt.entry().port() == 0 || failure instanceof UnknownHostException;
      return !isBadAddress && !attempt.isSent() && isUntouched();
    }

    private synchronized boolean isUntouched() {
      return sockets.isEmpty() && reason == null;
    }

    /** Replaces OkHttp's "Socket closed" with the reason why it was closed. */
    synchronized IOException explain(IOException failure) {
      return reason == null ? failure : reason;
    }
  }

  /** Resolves the service's name to one instance. Equal objects share their connections. */
  private record InstanceDns(String service, String address, Dns dns) implements Dns {
    @Override
    public List<InetAddress> lookup(String host) throws UnknownHostException {
      if (!host.equals(service)) {
        return dns.lookup(host);
      }
      boolean isLiteral = HostAndPort.of(address, 0).isIpAddress();
      return isLiteral ? List.of(InetAddress.getByName(address)) : dns.lookup(address);
    }
  }
}
