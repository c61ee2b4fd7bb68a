package io.paceline.consul.client;

import io.paceline.consul.client.WireRequest.Reuse;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The connections to one server for one kind of request. An exchange takes the most recently used
 * connection that is available, so that the others time out. If the pool is at its limit, the
 * exchange waits for at most the connect timeout. The pool is confined to the transport's event
 * loop.
 */
final class ConnectionPool {
  /**
   * The idle timeout for spare connections, which count against a limit that other processes may
   * share. It is longer than the pause between two blocking queries.
   */
  private static final Duration SPARE_IDLE_MAX = Duration.ofSeconds(3);

  private record Waiting(Exchange exchange, Future<?> timeout) {}

  /** Whether new connections may pipeline. All pools of a transport share it. */
  final AtomicBoolean pipelining;

  private final ClientConfig config;
  private final Dialer dialer;
  private final Duration idleMax;
  private final Runnable onEmpty;

  private final Deque<ServerConnection> connections = new ArrayDeque<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  /** Creates a pool that runs {@code onEmpty} whenever its last connection has closed. */
  ConnectionPool(
      ClientConfig config,
      Dialer dialer,
      Duration idleMax,
      AtomicBoolean pipelining,
      Runnable onEmpty) {
    this.config = config;
    this.dialer = dialer;
    this.idleMax = idleMax;
    this.pipelining = pipelining;
    this.onEmpty = onEmpty;
  }

  void send(Exchange exchange) {
    boolean full = connections.size() >= exchange.request.pool().connections();
    Optional<ServerConnection> usable =
        connections.stream().filter(one -> one.canCarry(exchange)).findFirst();
    if (usable.isPresent() && (full || exchange.request.reuse() != Reuse.NEVER)) {
      usable.get().send(exchange);
    } else if (full) {
      enqueue(exchange);
    } else {
      ServerConnection added = new ServerConnection(this, config, dialer.dial(exchange.server));
      connections.addFirst(added);
      added.send(exchange);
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

  /**
   * Returns an idle connection to the pool. It gets the long idle timeout only if all other
   * connections are idle too.
   */
  void onIdle(ServerConnection connection) {
    connections.remove(connection);
    boolean spare = !connections.stream().allMatch(ServerConnection::isIdle);
    connections.forEach(other -> other.expireWithin(SPARE_IDLE_MAX));
    connections.addFirst(connection);
    connection.expireWithin(spare ? SPARE_IDLE_MAX : idleMax);
    serveWaiting();
  }

  /** Removes a closed connection and resends its unanswered requests. */
  void onClosed(ServerConnection connection, List<Exchange> unanswered) {
    connections.remove(connection);
    unanswered.forEach(this::send);
    serveWaiting();
    if (connections.isEmpty()) {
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
    connections.stream().filter(ServerConnection::isIdle).toList().forEach(ServerConnection::close);
  }
}
