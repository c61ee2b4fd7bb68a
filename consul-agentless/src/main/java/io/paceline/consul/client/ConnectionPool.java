package io.paceline.consul.client;

import io.netty.channel.Channel;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The connections to one server for one kind of request. An exchange takes the most recently used
 * connection, so that the spare connections left over from a burst expire. If the pool is at its
 * limit, the exchange waits for a free connection for at most the connect timeout. The pool belongs
 * to the transport's event loop.
 */
final class ConnectionPool {
  private record Idle(ServerConnection connection, Future<?> expiry) {}

  private record Waiting(Exchange exchange, Future<?> timeout) {}

  private final ClientConfig config;
  private final Dialer dialer;
  private final Duration idleMax;
  private final Runnable onEmpty;
  private final Deque<Idle> idle = new ArrayDeque<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private int connections; // including those that are being opened

  /** Creates a pool that runs {@code onEmpty} whenever its last connection has closed. */
  ConnectionPool(ClientConfig config, Dialer dialer, Duration idleMax, Runnable onEmpty) {
    this.config = config;
    this.dialer = dialer;
    this.idleMax = idleMax;
    this.onEmpty = onEmpty;
  }

  void send(Exchange exchange) {
    Idle free = idle.pollLast();
    while (free != null && !free.connection().isOpen()) { // it is being closed
      free = idle.pollLast();
    }
    if (free != null) {
      free.expiry().cancel(false);
      free.connection().send(exchange, config.token());
    } else if (connections < exchange.request.pool().connections()) {
      open(exchange);
    } else {
      enqueue(exchange);
    }
  }

  private void enqueue(Exchange exchange) {
    String text = "too many concurrent requests to " + exchange.server;
    Future<?> timeout =
        exchange.after(
            config.connectTimeout(),
            () -> exchange.fail(new ConsulException(Kind.OVERLOADED, text)));
    Waiting place = new Waiting(exchange, timeout);
    waiting.add(place);
    exchange.onAbort(
        () -> {
          waiting.remove(place);
          timeout.cancel(false);
        });
  }

  private void open(Exchange exchange) {
    connections++;
    CompletableFuture<Channel> dialing = dialer.dial(exchange.server);
    exchange.onAbort(() -> dialing.cancel(false));
    dialing.whenComplete(
        (channel, failure) -> {
          if (failure != null) {
            exchange.failUnreachable(failure);
            onClosed();
          } else {
            use(channel, exchange);
          }
        });
  }

  private void use(Channel channel, Exchange first) {
    ServerConnection connection = new ServerConnection(channel, done -> onIdle(channel, done));
    channel
        .closeFuture()
        .addListener(
            closed -> {
              idle.removeIf(free -> free.connection().equals(connection));
              onClosed();
            });
    connection.send(first, config.token());
  }

  private void onIdle(Channel channel, ServerConnection connection) {
    if (connection.isOpen()) {
      Future<?> expiry =
          channel.eventLoop().schedule(connection::close, idleMax.toNanos(), TimeUnit.NANOSECONDS);
      idle.add(new Idle(connection, expiry));
      serveWaiting();
    }
  }

  private void onClosed() {
    connections--;
    serveWaiting();
    if (connections == 0) {
      onEmpty.run();
    }
  }

  private void serveWaiting() {
    Waiting next = waiting.poll();
    if (next != null) {
      next.timeout().cancel(false);
      send(next.exchange());
    }
  }

  void closeIdle() {
    List.copyOf(idle).forEach(free -> free.connection().close());
  }
}
