package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the agent with a real Traefik, which drops a route as soon as its service is missing from
 * the service list.
 */
@Interop
class TraefikIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int BACKEND_STATUS = 204;
  private static final String WEB =
      """
      {"Name": "web", "Port": %d, "Tags": ["traefik.http.routers.web.rule=PathPrefix(`/`)"]}
      """;

  @TempDir Path directory;

  private final String agentAddress = "127.0.0.1:" + Ports.free();
  private final String entryPoint = "127.0.0.1:" + Ports.free();

  private HttpServer backend;
  private @Nullable Process traefik;

  @BeforeEach
  void startBackend() throws IOException {
    backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    backend.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(BACKEND_STATUS, -1);
          exchange.close();
        });
    backend.start();
  }

  @AfterEach
  void stop() {
    if (traefik != null) {
      traefik.destroyForcibly().onExit().join();
    }
    backend.stop(0);
  }

  @Test
  void traefik_keeps_its_routes_while_its_restarted_agent_is_loading() throws IOException {
    String seed = "127.0.0.1:" + Ports.free();
    String[] options = {"--http", agentAddress, "--join", seed};
    try (RunningAgent peer = RunningAgent.start(directory, "peer", "--bind", seed);
        RunningAgent agent = RunningAgent.start(directory, "agent", options)) {
      String web = WEB.formatted(backend.getAddress().getPort());
      assertThat(HttpExchange.ask(peer.http(), "PUT /v1/agent/service/register", web).status())
          .isEqualTo(200);
      agent.awaitReady();
      traefik = startTraefik();
      await()
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> status() == BACKEND_STATUS);
    } // the agent is killed before its peer, so it never sees the service disappear

    int logged = log().length();
    try (RunningAgent restarted = RunningAgent.start(directory, "agent", options)) {
      await("Traefik has asked " + restarted.name())
          .atMost(TIMEOUT)
          .failFast("Traefik has dropped the route", () -> status() != BACKEND_STATUS)
          .until(() -> log().substring(logged).contains("The catalog is "));
      assertThat(status()).isEqualTo(BACKEND_STATUS);
    }
  }

  private Process startTraefik() throws IOException {
    return new ProcessBuilder(
            RealProgram.TRAEFIK.path().toString(),
            "--global.checknewversion=false",
            "--entrypoints.web.address=" + entryPoint,
            "--providers.providersthrottleduration=10ms",
            "--providers.consulcatalog.endpoint.address=" + agentAddress,
            "--providers.consulcatalog.refreshinterval=200ms")
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("traefik.log").toFile())
        .start();
  }

  private int status() throws IOException {
    return HttpExchange.ask(entryPoint, "GET /", "").status();
  }

  private String log() throws IOException {
    return PacelineJar.text(directory.resolve("traefik.log"));
  }
}
