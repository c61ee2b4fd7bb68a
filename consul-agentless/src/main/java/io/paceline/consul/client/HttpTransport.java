package io.paceline.consul.client;

import io.paceline.concurrent.LoggingScheduler;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.consul.client.BoundedInput.BodyTooLargeException;
import io.paceline.consul.client.WireRequest.Pool;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.io.ManagedHttpClientConnection;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ConnectionRequestTimeoutException;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.SocketHolder;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.ssl.SSLContexts;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/**
 * A transport on Apache HttpClient 5 (ADR 65). Its minimal client never retries a request, follows
 * a redirect, keeps a cookie or obeys the JVM's proxy settings.
 */
public final class HttpTransport implements ConsulTransport {
  private static final String TOKEN = "X-Consul-Token";
  private static final String GZIP = "gzip";
  private static final ContentType JSON = ContentType.create("application/json");
  private static final List<String> WITHOUT_BODY = List.of("GET", "TRACE");
  private static final List<String> HOP_HEADERS =
      List.of(
          "Connection", "Keep-Alive", "Transfer-Encoding", "Content-Length", "Content-Encoding");

  /** The connections of a pool to all servers, as a multiple of those to one. */
  private static final int TOTAL_FACTOR = 3;

  /** Shorter than the 120 s after which a server closes an idle connection. */
  private static final TimeValue CONNECTION_LIFE = TimeValue.ofSeconds(90);

  /** Longer than the time between probes, and between renewals of a session. */
  private static final Duration IDLE_MAX = Duration.ofSeconds(30);

  private static final TimeValue VALIDATE_AFTER = TimeValue.ofMilliseconds(500);

  /**
   * Probes start after 10 s and fail after another 15 s. A blocking query is silent for a minute,
   * so a dead host would otherwise go unnoticed that long.
   */
  private static final SocketConfig KEEP_ALIVE =
      SocketConfig.custom()
          .setSoKeepAlive(true)
          .setTcpKeepIdle(10)
          .setTcpKeepInterval(5)
          .setTcpKeepCount(3)
          .build();

  private final ConsulConfig config;
  private final Map<Pool, CloseableHttpClient> clients = new EnumMap<>(Pool.class);
  private final List<PoolingHttpClientConnectionManager> pools = new ArrayList<>();
  private final LoggingScheduler deadlines =
      new LoggingScheduler(new OwnedThreads("paceline-consul-deadlines"));
  private volatile boolean closed;

  public HttpTransport(ConsulConfig config) {
    this(config, IDLE_MAX);
  }

  HttpTransport(ConsulConfig config, Duration idleMax) {
    this.config = config;
    deadlines.setRemoveOnCancelPolicy(true);
    for (Pool pool : Pool.values()) {
      clients.put(pool, client(pool, idleMax));
    }
  }

  private CloseableHttpClient client(Pool pool, Duration idleMax) {
    var connections =
        PoolingHttpClientConnectionManagerBuilder.create()
            .setMaxConnPerRoute(pool.connections())
            .setMaxConnTotal(pool.connections() * TOTAL_FACTOR)
            .setConnectionFactory(unbound -> new UnloggedConnection())
            .setTlsSocketStrategy(
                (socket, host, port, settings, context) -> secure(socket, host, port))
            .setDefaultSocketConfig(KEEP_ALIVE)
            .setDefaultConnectionConfig(
                ConnectionConfig.custom()
                    .setConnectTimeout(Timeout.of(config.connectTimeout()))
                    .setTimeToLive(CONNECTION_LIFE)
                    .setValidateAfterInactivity(VALIDATE_AFTER)
                    .build())
            .build();
    pools.add(connections);
    // A pool looks at a connection only to use it, so it would keep those to a former server.
    long sweepNanos = idleMax.toNanos() / 3;
    var unused =
        deadlines.scheduleWithFixedDelay(
            () -> connections.closeIdle(TimeValue.of(idleMax)),
            sweepNanos,
            sweepNanos,
            TimeUnit.NANOSECONDS);
    return HttpClients.createMinimal(connections);
  }

  /**
   * The JDK verifies the name in the server's certificate during the handshake (RFC 2818): that of
   * its address, unless another is set.
   */
  private SSLSocket secure(Socket socket, String host, int port) throws IOException {
    SSLContext context = config.tls().orElseGet(SSLContexts::createSystemDefault);
    String name = config.tlsServerName().orElse(host);
    // A new factory for each connection, because the context may have reloaded its files.
    var secured = (SSLSocket) context.getSocketFactory().createSocket(socket, name, port, true);
    SSLParameters parameters = secured.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    secured.setSSLParameters(parameters);
    secured.startHandshake();
    return secured;
  }

  @Override
  public ConsulResponse execute(
      ConsulAddress server, ConsulRequest request, Cancellation cancellation)
      throws ConsulException {
    return stream(
        server, request.toWire(), cancellation, ConsulResponse.reader(config.bodyBytesMax()));
  }

  @Override
  public <T> T stream(
      ConsulAddress server, WireRequest wanted, Cancellation cancellation, ResponseReader<T> reader)
      throws ConsulException {
    if (closed) {
      throw new ConsulException(Kind.CANCELLED, "closed");
    }
    HttpHost host = new HttpHost(server.tls() ? "https" : "http", server.host(), server.port());
    HttpUriRequestBase request = request(wanted);
    // The socket timeout restarts with each byte, so a slow response needs an overall deadline.
    Future<?> deadline =
        deadlines.schedule(request::cancel, wanted.deadline().toMillis(), TimeUnit.MILLISECONDS);
    cancellation.onCancel(request::cancel);
    try {
      ClassicHttpResponse response =
          Objects.requireNonNull(clients.get(wanted.pool())).executeOpen(host, request, null);
      long lengthMax = config.bodyBytesMax();
      if (wanted.pool() == Pool.FORWARDED) { // from here on the client sets the pace and the limit
        deadline.cancel(false);
        lengthMax = Long.MAX_VALUE;
      }
      InputStream body = content(response.getEntity(), lengthMax);
      T result = reader.read(response.getCode(), headers(response), body);
      if (body.read() < 0) {
        body.close(); // returns the connection to its pool
      }
      return result;
    } catch (IOException | RuntimeException e) {
      if (closed || cancellation.isCancelled()) {
        throw new ConsulException(Kind.CANCELLED, "closed while waiting for " + server);
      }
      if (isTimeout(e, request.isCancelled())) {
        // If this host has a new address, each idle connection would time out too.
        pools.forEach(pool -> pool.closeIdle(TimeValue.ZERO_MILLISECONDS));
      }
      throw explain(e, server, wanted, request.isCancelled());
    } finally {
      deadline.cancel(false);
      cancellation.onCancel(() -> {});
      // Drops a connection with an unread body. Closing the response would read it, however long.
      request.cancel();
    }
  }

  private HttpUriRequestBase request(WireRequest wanted) {
    var request = new HttpUriRequestBase(wanted.method(), URI.create(wanted.target()));
    request.setConfig(
        RequestConfig.custom()
            .setConnectionRequestTimeout(Timeout.of(config.connectTimeout()))
            .setResponseTimeout(Timeout.of(wanted.deadline()))
            .build());
    request.setHeader(HttpHeaders.USER_AGENT, "paceline");
    if (wanted.pool() != Pool.FORWARDED) {
      // Consul compresses even the few bytes of a typical forwarded response, which only delays it.
      request.setHeader(HttpHeaders.ACCEPT_ENCODING, GZIP);
    }
    wanted.headers().forEach(request::setHeader);
    ConsulToken token = wanted.token().orElse(config.token());
    if (token.isPresent()) {
      request.setHeader(TOKEN, token.secret());
    }
    if (!WITHOUT_BODY.contains(wanted.method())) {
      request.setEntity(new ByteArrayEntity(wanted.body().toByteArray(), JSON));
    }
    return request;
  }

  private static Map<String, String> headers(ClassicHttpResponse response) {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (Header header : response.getHeaders()) {
      headers.putIfAbsent(header.getName(), header.getValue());
    }
    HOP_HEADERS.forEach(headers::remove);
    return headers;
  }

  private static InputStream content(@Nullable HttpEntity entity, long lengthMax)
      throws IOException {
    if (entity == null) {
      return InputStream.nullInputStream();
    }
    if (entity.getContentLength() > lengthMax) {
      throw new BodyTooLargeException(lengthMax);
    }
    InputStream content = entity.getContent();
    return GZIP.equalsIgnoreCase(entity.getContentEncoding())
        ? new GZIPInputStream(content)
        : content;
  }

  private static boolean isTimeout(Exception e, boolean expired) {
    return expired
        || (e instanceof SocketTimeoutException && !(e instanceof ConnectTimeoutException));
  }

  private static ConsulException explain(
      Exception e, ConsulAddress server, WireRequest request, boolean expired) {
    if (e instanceof BodyTooLargeException) {
      return new ConsulException(Kind.BAD_RESPONSE, server + ": " + e.getMessage(), e);
    }
    if (e instanceof ConnectionRequestTimeoutException
        || e.getCause() instanceof TimeoutException) {
      return new ConsulException(Kind.OVERLOADED, "too many concurrent requests to " + server, e);
    }
    if (isTimeout(e, expired)) {
      return new ConsulException(
          Kind.UNREACHABLE, server + ": no response within " + request.deadline(), e);
    }
    if (e instanceof RuntimeException) { // of HttpClient or the reader, for a malformed response
      return new ConsulException(Kind.BAD_RESPONSE, server + " sent an invalid response: " + e, e);
    }
    String what = Objects.requireNonNullElse(e.getMessage(), e.toString());
    return new ConsulException(Kind.UNREACHABLE, server + ": " + what, e);
  }

  /**
   * Whether the failure came before any of the request was sent, so that a write can be retried.
   */
  public static boolean wasNotSent(ConsulException e) {
    Throwable cause = e.getCause();
    return cause instanceof ConnectException
        || cause instanceof ConnectTimeoutException
        || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException
        || cause instanceof SSLHandshakeException;
  }

  @Override
  public void close() {
    closed = true;
    deadlines.shutdownNow();
    clients.values().forEach(client -> client.close(CloseMode.IMMEDIATE));
  }

  /** HttpClient's own connections log all headers at debug level, including the token. */
  private static final class UnloggedConnection extends DefaultBHttpClientConnection
      implements ManagedHttpClientConnection {
    private volatile boolean aborted;

    UnloggedConnection() {
      super(Http1Config.DEFAULT);
    }

    /** A request may be aborted before it has a socket, for example while a name is resolved. */
    @Override
    protected void bind(SocketHolder socket) throws IOException {
      super.bind(socket);
      if (aborted) {
        throw new InterruptedIOException("aborted");
      }
    }

    @Override
    public void close(CloseMode mode) {
      aborted = true;
      super.close(mode);
    }

    @Override
    public @Nullable Socket getSocket() {
      SocketHolder holder = getSocketHolder();
      return holder == null ? null : holder.getSocket();
    }

    @Override
    public void passivate() {} // each request sets its own timeout

    @Override
    public void activate() {}
  }
}
