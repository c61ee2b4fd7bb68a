package io.paceline.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.paceline.common.internal.concurrent.OwnedThreads;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The HTTP server behind a stub service. Thread-safe. */
final class StubServer implements AutoCloseable {
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

  private final HttpHandler handler;
  private final HttpServer server;
  private final OwnedThreads threads;
  private final ExecutorService executor;
  private volatile CompletableFuture<?> hold = CompletableFuture.completedFuture(true);

  StubServer(String name, InetSocketAddress address, HttpHandler handler) {
    this.handler = handler;
    try {
      server = HttpServer.create(address, 0);
    } catch (IOException e) {
      throw new UncheckedIOException("could not start the stub for " + name, e);
    }
    threads = new OwnedThreads("paceline-" + name + "-stub");
    executor = Executors.newCachedThreadPool(threads);
    server.setExecutor(executor);
    server.createContext("/", this::handle);
    server.start();
  }

  /** Returns a handler that responds with status 200 and the given text. */
  static HttpHandler answering(String text) {
    byte[] body = text.getBytes(UTF_8);
    return exchange -> {
      exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(200, -1);
      } else {
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
      }
    };
  }

  int port() {
    return server.getAddress().getPort();
  }

  /** Holds new requests until the given future completes. */
  void holdUntil(CompletableFuture<?> end) {
    hold = end;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      hold.get();
      handler.handle(exchange);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IOException(e);
    }
  }

  /**
   * Stops the server, closing all connections without responding to pending requests. Idempotent.
   */
  @Override
  public synchronized void close() {
    if (!executor.isShutdown()) {
      server.stop(0);
      executor.shutdownNow();
      threads.join(SHUTDOWN_TIMEOUT);
    }
  }
}
