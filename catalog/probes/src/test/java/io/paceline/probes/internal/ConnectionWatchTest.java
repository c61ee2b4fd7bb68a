package io.paceline.probes.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.paceline.catalog.internal.probe.CheckSource;
import io.paceline.catalog.internal.probe.Probe;
import io.paceline.catalog.internal.registry.Prober;
import io.paceline.catalog.internal.registry.Prober.WatchEnd;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a health check's idle connection against servers that die, drop the connection, or are
 * single-threaded.
 */
@Timeout(120)
class ConnectionWatchTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

  private final Prober prober = new NettyProber("watching", address -> true);
  private final ServerSocket server = new ServerSocket(0, 50, LOOPBACK);

  ConnectionWatchTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    prober.close();
    server.close();
  }

  private static Probe probe(HealthCheck.Builder check) {
    return (Probe) CheckSource.read(check.build().definition().orElseThrow());
  }

  private static Probe http(int port) {
    return probe(HealthCheck.http("http://127.0.0.1:" + port + "/"));
  }

  private CompletableFuture<WatchEnd> watchTcp() {
    return prober.watch(probe(HealthCheck.tcp("127.0.0.1", server.getLocalPort())), LONG);
  }

  private Socket respond(String response) throws IOException {
    Socket socket = server.accept();
    BufferedReader request =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    request.lines().takeWhile(line -> !line.isEmpty()).forEach(line -> {});
    socket.getOutputStream().write(response.getBytes(US_ASCII));
    return socket;
  }

  @Test
  void a_closed_connection_is_replaced_until_the_listener_is_gone() throws IOException {
    CompletableFuture<WatchEnd> watch = watchTcp();
    // Simulate an idle timeout, or a dying process that is still listening.
    server.accept().close();
    Socket second = server.accept();
    assertThat(watch).isNotDone();

    server.close();
    second.close();

    assertThat(watch.join()).isEqualTo(WatchEnd.LOST);
  }

  @Test
  void a_server_that_closes_every_connection_is_no_longer_watched() throws IOException {
    CompletableFuture<WatchEnd> watch = watchTcp();
    watch.thenRun(this::closeListener);
    try {
      while (true) {
        server.accept().close();
      }
    } catch (IOException closed) {
      assertThat(watch.join()).isEqualTo(WatchEnd.UNSUITABLE);
    }
  }

  private void closeListener() {
    try {
      server.close();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void cancelling_closes_the_connection() throws IOException {
    CompletableFuture<WatchEnd> watch = watchTcp();
    try (Socket held = server.accept()) {
      watch.cancel(false);
      assertThat(held.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  @Promise("S5")
  void an_http_server_that_serves_one_connection_at_a_time_is_released() throws IOException {
    CompletableFuture<WatchEnd> watch = prober.watch(http(server.getLocalPort()), LONG);
    for (int connection = 0; connection < 2; connection++) {
      try (Socket only = respond(OK)) {
        assertThat(only.getInputStream().read()).isEqualTo(-1);
      }
    }
    assertThat(watch.join()).isEqualTo(WatchEnd.UNSUITABLE);
  }

  @Test
  void an_http_server_without_keep_alive_is_not_watched() throws IOException {
    CompletableFuture<WatchEnd> watch = prober.watch(http(server.getLocalPort()), LONG);
    try (Socket only = respond(OK.replace("HTTP/1.1", "HTTP/1.0"))) {
      assertThat(only.getInputStream().read()).isEqualTo(-1);
    }
    assertThat(watch.join()).isEqualTo(WatchEnd.UNSUITABLE);
  }

  @Test
  void an_http_server_is_lost_if_its_dying_listener_accepts_without_a_response()
      throws IOException {
    // Retry, because on a busy machine the second response can miss the deadline of the watch's
    // initial concurrency test.
    while (true) {
      CompletableFuture<WatchEnd> watch = prober.watch(http(server.getLocalPort()), LONG);
      try (Socket held = respond(OK);
          Socket second = respond(OK)) {
        assertThat(second.getInputStream().read()).isEqualTo(-1);
        held.shutdownOutput();
        assertThat(held.getInputStream().read()).isEqualTo(-1);
      }
      if (!acceptsBefore(watch)) {
        continue;
      }
      assertThat(watch.join()).isEqualTo(WatchEnd.LOST);
      return;
    }
  }

  /** Accepts and closes one connection. Returns false if the watch completes without connecting. */
  private boolean acceptsBefore(CompletableFuture<WatchEnd> watch) throws IOException {
    server.setSoTimeout(10);
    try {
      while (!watch.isDone()) {
        try {
          server.accept().close();
          return true;
        } catch (SocketTimeoutException e) {
          // Check again whether the watch is done.
        }
      }
      return false;
    } finally {
      server.setSoTimeout(0);
    }
  }

  @Test
  void a_grpc_server_is_followed_across_goaway_and_can_stop_gracefully() throws Exception {
    Semaphore connections = new Semaphore(0);
    Server grpc =
        NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0))
            .addService(new HealthStatusManager().getHealthService())
            .maxConnectionIdle(1, TimeUnit.SECONDS)
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public Attributes transportReady(Attributes attributes) {
                    connections.release();
                    return attributes;
                  }
                })
            .build()
            .start();
    try {
      Probe probe = probe(HealthCheck.grpc("127.0.0.1", grpc.getPort(), ""));
      // Warm up, so that the classes are already loaded.
      assertThat(prober.run(probe, LONG).join().output()).endsWith("SERVING");
      CompletableFuture<WatchEnd> watch = prober.watch(probe, LONG);
      connections.acquire(3);
      assertThat(watch).isNotDone();

      grpc.shutdown().awaitTermination();

      assertThat(watch.join()).isEqualTo(WatchEnd.LOST);
    } finally {
      grpc.shutdownNow();
    }
  }

  @Interop
  @ParameterizedTest
  @ValueSource(strings = {"HTTP/1.0", "HTTP/1.1"})
  void pythons_single_threaded_server_keeps_serving(String version) throws Exception {
    String script =
        """
        import http.server as h, sys
        h.SimpleHTTPRequestHandler.protocol_version = sys.argv[1]
        server = h.HTTPServer(("127.0.0.1", 0), h.SimpleHTTPRequestHandler)
        print(server.server_port, flush=True)
        server.serve_forever()
        """;
    Process python = new ProcessBuilder("python3", "-c", script, version).start();
    try (BufferedReader output = python.inputReader(US_ASCII)) {
      Probe probe = http(Integer.parseInt(output.readLine()));

      assertThat(prober.watch(probe, LONG).join()).isEqualTo(WatchEnd.UNSUITABLE);

      assertThat(prober.run(probe, LONG).join().output()).endsWith(": 200");
    } finally {
      python.destroyForcibly().waitFor();
    }
  }
}
