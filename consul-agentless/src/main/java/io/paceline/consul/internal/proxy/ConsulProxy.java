package io.paceline.consul.internal.proxy;

import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.consul.ConsulException;
import io.paceline.consul.ConsulException.Kind;
import io.paceline.consul.internal.client.ConsulAddress;
import io.paceline.consul.internal.client.HttpTransport;
import io.paceline.consul.internal.client.ResponseReader;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.client.WireRequest;
import java.io.IOException;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Forwards requests from Consul clients to the servers, as a Consul agent does. A read fails over
 * to the next server. A write fails over only if it cannot have been executed, because a retried
 * compare-and-set would report a false conflict.
 *
 * <p>Thread-safe; no method blocks. Each request in progress takes a thread and a connection.
 */
public final class ConsulProxy implements AutoCloseable {
  /**
   * The limit on concurrent blocking queries. They have their own limit, so that they cannot delay
   * session renewals.
   */
  static final int BLOCKING_MAX = 100;

  /** The limit on concurrent non-blocking requests. Excess requests are queued. */
  static final int RUNNING_MAX = WireRequest.Pool.FORWARDED.connections() - BLOCKING_MAX;

  static final int QUEUED_MAX = 1_024;

  private final ServerGroup servers;
  private final ThreadPoolExecutor blocking;
  private final ThreadPoolExecutor others;

  /** Creates a proxy to the given servers. Close it before closing the Consul client. */
  public ConsulProxy(ServerGroup servers) {
    this.servers = servers;
    ThreadFactory threads = new OwnedThreads("paceline-consul-proxy");
    blocking =
        new ThreadPoolExecutor(
            0, BLOCKING_MAX, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    others =
        new ThreadPoolExecutor(
            RUNNING_MAX,
            RUNNING_MAX,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(QUEUED_MAX),
            threads);
    others.allowCoreThreadTimeOut(true);
  }

  /**
   * Sends a request. Canceling the future aborts it.
   *
   * @param reader reads the response; called at most once, on a proxy thread
   * @return a future for the reader's result. It fails with {@link ConsulException} if no complete
   *     response is received. The exception's kind is {@code RATE_LIMITED} if the limit of 100
   *     blocking queries or 1,024 queued requests is exceeded
   */
  public <T> CompletableFuture<T> send(ForwardedRequest request, ResponseReader<T> reader) {
    Forwarding<T> forwarding = new Forwarding<>(request, reader);
    try {
      (request.isBlocking() ? blocking : others).execute(forwarding);
      // Dequeue the request if it is canceled, to release its body and its queue slot.
      forwarding.result.whenComplete((value, failure) -> others.remove(forwarding));
      return forwarding.result;
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(
          others.isShutdown()
              ? new ConsulException(Kind.CANCELLED, "closed")
              : new ConsulException(Kind.RATE_LIMITED, "too many concurrent requests to Consul"));
    }
  }

  /**
   * Stops accepting new requests. In-flight requests are aborted only when the server group is
   * closed.
   */
  @Override
  public void close() {
    others.shutdown();
    blocking.shutdown();
  }

  /** Forwards a single request, trying each server in turn until one handles it. */
  private final class Forwarding<T> implements Runnable {
    private final ForwardedRequest request;
    private final ResponseReader<T> reader;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private boolean relayed;

    Forwarding(ForwardedRequest request, ResponseReader<T> reader) {
      this.request = request;
      this.reader = reader;
    }

    @Override
    public void run() {
      try {
        result.complete(failOver());
      } catch (ConsulException | RuntimeException | Error e) {
        result.completeExceptionally(e);
      }
    }

    private T failOver() throws ConsulException {
      WireRequest wire = request.toWire(servers.config());
      Iterator<ConsulAddress> remaining = servers.order(null).iterator();
      ResponseReader<T> relay =
          (status, headers, body) -> {
            if (remaining.hasNext()
                && (status == 429 || (status >= 500 && request.isRetryable()))) {
              throw new DeclinedException();
            }
            relayed = true;
            return reader.read(status, headers, body);
          };
      while (true) {
        try {
          return servers.stream(remaining.next(), wire, result, relay);
        } catch (ConsulException e) {
          if (!remaining.hasNext() || !mayRetry(e)) {
            throw e;
          }
        }
      }
    }

    private boolean mayRetry(ConsulException e) {
      boolean notExecuted =
          e.getCause() instanceof DeclinedException || HttpTransport.wasNotSent(e);
      return !relayed && ServerGroup.mayWorkElsewhere(e) && (notExecuted || request.isRetryable());
    }
  }

  /** Signals an error response that is worth retrying on another server. */
  private static final class DeclinedException extends IOException {
    private static final long serialVersionUID = 1L;
  }
}
