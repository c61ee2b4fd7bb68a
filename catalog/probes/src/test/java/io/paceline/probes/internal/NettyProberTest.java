package io.paceline.probes.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.internal.probe.Probe;
import io.paceline.catalog.internal.registry.Prober;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the prober's thread and socket usage when targets or the resolver hang. */
@Timeout(120)
class NettyProberTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final String LOOP = "paceline-hanging-probes";

  /** Lookups of hostnames starting with "slow" block until this future completes. */
  private final CompletableFuture<Void> slowNames = new CompletableFuture<>();

  private final Prober prober = new NettyProber("hanging", address -> true, this::lookUp);
  private final ServerSocket server = new ServerSocket(0, 500, LOOPBACK);
  private final int port = server.getLocalPort();
  private final List<Socket> accepted = new ArrayList<>();

  NettyProberTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    slowNames.complete(null);
    prober.close();
    server.close();
    for (Socket socket : accepted) {
      socket.close();
    }
  }

  @Test
  void hanging_targets_take_no_thread_and_do_not_delay_a_healthy_one() throws IOException {
    List<CompletableFuture<CheckResult>> hanging = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      hanging.add(run(HealthCheck.http("http://127.0.0.1:" + port)));
      hanging.add(run(HealthCheck.grpc("127.0.0.1", port, "")));
      hanging.add(run(HealthCheck.tcp("127.0.0.1", port).tls(HealthCheck.Tls.UNVERIFIED)));
    }
    while (accepted.size() < hanging.size()) {
      accept();
    }

    CompletableFuture<CheckResult> healthy = run(HealthCheck.http("http://127.0.0.1:" + port));
    accept().getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));

    assertThat(healthy.join().status()).isEqualTo(HealthStatus.PASSING);
    assertThat(hanging).noneMatch(CompletableFuture::isDone);
    assertThat(threads()).containsExactly(LOOP);
  }

  @Test
  void a_name_that_hangs_takes_one_thread_and_does_not_delay_other_names() {
    for (int i = 0; i < 100; i++) {
      run(HealthCheck.tcp("slow", port));
    }
    assertThat(run(HealthCheck.tcp("fast", port)).join().status()).isEqualTo(HealthStatus.PASSING);
    assertThat(threads()).containsExactlyInAnyOrder(LOOP, LOOP + "-resolver", LOOP + "-resolver");
  }

  @Test
  void many_names_that_hang_delay_no_other_name() {
    List<CompletableFuture<CheckResult>> waiting = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      waiting.add(run(HealthCheck.tcp("slow-" + i, port)));
    }
    assertThat(run(HealthCheck.tcp("fast", port)).join().status()).isEqualTo(HealthStatus.PASSING);
    assertThat(waiting).noneMatch(CompletableFuture::isDone);

    slowNames.complete(null);
    assertThat(waiting).allMatch(run -> run.join().status() == HealthStatus.PASSING);
  }

  @Test
  void the_next_address_is_tried_if_one_does_not_accept() throws IOException {
    InetAddress[] addresses = {InetAddress.getAllByName("::1")[0], LOOPBACK};
    try (Prober both = new NettyProber("both", address -> true, host -> addresses)) {
      Probe probe = ProbesTest.probe(HealthCheck.tcp("both", port).build());
      assertThat(both.run(probe, LONG).join().status()).isEqualTo(HealthStatus.PASSING);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_cancelled_run_closes_its_connection(boolean tls) throws IOException {
    HealthCheck.Builder check = HealthCheck.grpc("127.0.0.1", port, "");
    CompletableFuture<CheckResult> run = run(tls ? check.tls(HealthCheck.Tls.UNVERIFIED) : check);
    Socket socket = accept();
    assertThat(socket.getInputStream().read()).as("the first byte").isNotNegative();
    run.cancel(true);
    assertThat(socket.getInputStream().readAllBytes()).as("up to the end").isNotEmpty();
  }

  @Test
  void threads_start_with_the_first_probe_and_end_with_its_sockets_at_close() throws IOException {
    assertThat(threads()).isEmpty();
    run(HealthCheck.http("http://fast:" + port));
    Socket socket = accept();
    assertThat(socket.getInputStream().read()).isEqualTo('G');

    prober.close();

    assertThat(threads()).isEmpty();
    assertThat(socket.getInputStream().readAllBytes()).as("up to the end").isNotEmpty();
    assertThat(run(HealthCheck.tcp("fast", port))).isCompletedExceptionally();
  }

  private CompletableFuture<CheckResult> run(HealthCheck.Builder check) {
    return prober.run(ProbesTest.probe(check.build()), LONG);
  }

  private InetAddress[] lookUp(String host) {
    if (host.startsWith("slow")) {
      slowNames.join();
    }
    return new InetAddress[] {LOOPBACK};
  }

  private Socket accept() throws IOException {
    server.setSoTimeout((int) LONG.toMillis());
    Socket socket = server.accept();
    socket.setSoTimeout((int) LONG.toMillis());
    accepted.add(socket);
    return socket;
  }

  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith(LOOP))
        .toList();
  }
}
