package io.paceline.consul.client;

import io.paceline.concurrent.OwnedThreads;
import io.paceline.consul.client.BoundedInput.BodyTooLargeException;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.apache.http.conn.ConnectTimeoutException;
import org.apache.http.conn.ConnectionPoolTimeoutException;

/** A transport based on Apache HttpClient, with one {@link Exchange} per request. */
public final class HttpTransport implements ConsulTransport {
  private final ConnectionPools pools;
  private final ConsulConfig config;
  private final ScheduledThreadPoolExecutor deadlines;
  private volatile boolean closed;

  public HttpTransport(ConsulConfig config) {
    this.config = config;
    this.pools = new ConnectionPools(config);
    this.deadlines =
        new ScheduledThreadPoolExecutor(1, new OwnedThreads("paceline-consul-deadlines"));
    deadlines.setRemoveOnCancelPolicy(true);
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
      ConsulAddress server,
      WireRequest request,
      Cancellation cancellation,
      ResponseReader<T> reader)
      throws ConsulException {
    if (closed) {
      throw new ConsulException(Kind.CANCELLED, "closed");
    }

    Exchange exchange = new Exchange(server, request, config);
    // The socket timeout restarts with each byte, so a slow response needs an overall deadline.
    Future<?> deadline =
        deadlines.schedule(exchange::expire, request.deadline().toMillis(), TimeUnit.MILLISECONDS);
    cancellation.onCancel(exchange::abort);
    try {
      return exchange.run(
          pools.client(request.pool()),
          (status, headers, body) -> {
            if (request.pool() == WireRequest.Pool.FORWARDED) {
              deadline.cancel(false); // from here on the client sets the pace
            }
            return reader.read(status, headers, body);
          });
    } catch (IOException e) {
      throw explain(e, server, request, exchange, cancellation);
    } catch (RuntimeException e) {
      if (closed) {
        throw new ConsulException(Kind.CANCELLED, "closed", e);
      }
      // httpclient throws this for some malformed responses
      throw new ConsulException(Kind.BAD_RESPONSE, server + " sent an invalid response: " + e, e);
    } finally {
      deadline.cancel(false);
      cancellation.onCancel(() -> {});
    }
  }

  private ConsulException explain(
      IOException e,
      ConsulAddress server,
      WireRequest request,
      Exchange exchange,
      Cancellation cancellation) {
    if (closed || cancellation.isCancelled()) {
      return new ConsulException(Kind.CANCELLED, "closed while waiting for " + server);
    }
    if (e instanceof BodyTooLargeException) {
      return new ConsulException(Kind.BAD_RESPONSE, server + ": " + e.getMessage(), e);
    }
    if (e instanceof ConnectionPoolTimeoutException) {
      return new ConsulException(Kind.OVERLOADED, "too many concurrent requests to " + server, e);
    }
    boolean late = exchange.hasExpired() || e instanceof SocketTimeoutException;
    String what = late ? "no response within " + request.deadline() : text(e);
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

  private static String text(IOException e) {
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }

  @Override
  public void close() {
    closed = true;
    deadlines.shutdownNow();
    pools.close();
  }
}
