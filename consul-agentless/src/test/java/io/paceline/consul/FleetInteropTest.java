package io.paceline.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.ServiceRegistration;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Extended;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a fleet of 100 applications, each of which registers one service and uses ten. They connect
 * through a single HAProxy to three real servers with the default connection limit. Prints how long
 * each change takes to reach every application.
 */
@Extended
final class FleetInteropTest {
  private static final int APPLICATIONS = 100;
  private static final int SERVICES = 10;
  private static final int OTHER_CLIENTS = 30;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * Consul expires a session after twice its 10 s TTL. This also outlasts the short first watches.
   */
  private static final Duration SESSION_LIFE = Duration.ofSeconds(55);

  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private final List<ConsulServers> applications = new ArrayList<>();
  private final List<AgentlessRegistration> registrations = new ArrayList<>();

  @AfterEach
  void stop() throws Exception {
    // Each registration drains for 2 s, so close them all at once.
    List<Thread> closing = registrations.stream().map(one -> new Thread(one::close)).toList();
    closing.forEach(Thread::start);
    for (Thread thread : closing) {
      thread.join();
    }
    for (AutoCloseable part : running) {
      part.close();
    }
  }

  @Test
  @Timeout(600)
  void fleet_stays_registered_and_sees_changes_within_the_connection_limit(@TempDir Path folder)
      throws Exception {
    List<ConsulProcess> cluster =
        ConsulProcess.startCluster(3, "-hcl=limits{http_max_conns_per_client=200}");
    cluster.forEach(running::push);
    Haproxy proxy = Haproxy.start(folder, cluster, "mode http");
    running.push(proxy);
    String url = proxy.url();
    AgentlessRegistration provider = register(connect(url), "provider");
    for (int i = 0; i < SERVICES; i++) {
      provider.awaitConsul(provider.register(instance("s" + i, 80)), TIMEOUT);
    }

    Map<AgentlessRegistration, ServiceRegistration> registered = new LinkedHashMap<>();
    for (int i = 0; i < APPLICATIONS; i++) {
      ConsulServers application = connect(url);
      applications.add(application);
      for (int used = 0; used < SERVICES; used++) {
        application.catalog().lookup("s" + used);
      }
      AgentlessRegistration node = register(application, "app" + i);
      registered.put(node, node.register("app", 8080));
    }
    for (var each : registered.entrySet()) {
      each.getKey().awaitConsul(each.getValue(), TIMEOUT);
    }

    ConsulProcess server = cluster.get(0);
    List<String> sessions =
        await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .until(() -> sessions(server), all -> all.size() == APPLICATIONS + 1);
    await()
        .pollDelay(SESSION_LIFE)
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(sessions(server)).isEqualTo(sessions));
    assertThat(statusesOfOtherClients(url)).containsOnly(200);

    for (int i = 0; i < SERVICES; i += 3) {
      String service = "s" + i;
      provider.awaitConsul(provider.register(instance(service, 81)), TIMEOUT);
      long written = System.nanoTime();
      await().atMost(TIMEOUT).until(() -> allShow(service, 81));
      System.out.printf("%s: %d ms%n", service, (System.nanoTime() - written) / 1_000_000);
    }
    assertThat(statusesOfOtherClients(url)).as("while the fleet polls").containsOnly(200);
    assertThat(sessions(server)).isEqualTo(sessions);
  }

  private ConsulServers connect(String url) throws IOException {
    ConsulServers servers = ConsulServers.of(ConsulConfig.of(url));
    running.push(servers);
    return servers;
  }

  private AgentlessRegistration register(ConsulServers servers, String node) {
    AgentlessRegistration registration = AgentlessRegistration.start(servers, node, "10.0.0.1");
    registrations.add(registration);
    return registration;
  }

  private static ServiceInstance instance(String service, int port) {
    return ServiceInstance.builder(service).id(service).port(port).build();
  }

  private boolean allShow(String service, int port) {
    return applications.stream()
        .map(application -> application.catalog().lookup(service))
        .allMatch(
            view ->
                view.freshness().isCurrent()
                    && view.entries().stream().anyMatch(entry -> entry.instance().port() == port));
  }

  private static List<String> sessions(ConsulProcess server) throws IOException {
    return JsonParser.parseString(server.get("/v1/session/list")).getAsJsonArray().asList().stream()
        .map(session -> session.getAsJsonObject().get("ID").getAsString())
        .toList();
  }

  /**
   * Sends concurrent queries and returns their status codes. The queries block, so each needs its
   * own connection.
   */
  private static List<Integer> statusesOfOtherClients(String url) {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest query =
        HttpRequest.newBuilder(
                URI.create(url + "/v1/catalog/service/consul?stale&index=999999&wait=2s"))
            .build();
    List<CompletableFuture<HttpResponse<Void>>> responses =
        Stream.generate(() -> http.sendAsync(query, HttpResponse.BodyHandlers.discarding()))
            .limit(OTHER_CLIENTS)
            .toList();
    return responses.stream().map(response -> response.join().statusCode()).toList();
  }
}
