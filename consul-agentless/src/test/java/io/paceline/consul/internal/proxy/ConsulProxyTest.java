package io.paceline.consul.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.HttpTransport;
import io.paceline.consul.internal.client.LoadedConfig;
import io.paceline.consul.internal.client.ScriptedServer;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests failover and limits, with faults that cannot be injected into a real server. */
@Timeout(120)
final class ConsulProxyTest {
  private ScriptedServer first;
  private ScriptedServer second;
  private ServerGroup servers;
  private ConsulProxy proxy;

  @BeforeEach
  void start() throws IOException {
    first = new ScriptedServer(ScriptedServer.always(200, ""));
    second = new ScriptedServer(ScriptedServer.always(200, ""));
    LoadedConfig config =
        LoadedConfig.builder(first.address().toString(), second.address().toString())
            .token(ConsulToken.of("own"))
            .build();
    RandomGenerator keepsOrder = () -> -1L;
    servers = new ServerGroup(config, new HttpTransport(config), System::nanoTime, keepsOrder);
    proxy = new ConsulProxy(servers);
  }

  @AfterEach
  void stop() throws IOException {
    proxy.close();
    servers.close();
    first.close();
    second.close();
  }

  private static ForwardedRequest key(String method) {
    return key(method, Map.of(), Duration.ZERO);
  }

  private static ForwardedRequest key(
      String method, Map<String, List<String>> query, Duration wait) {
    return ForwardedRequest.of(
        method, "/v1/kv/a b+c/", query, name -> Optional.empty(), ConsulToken.NONE, wait);
  }

  private CompletableFuture<Integer> send(ForwardedRequest request) {
    return proxy.send(request, (status, headers, body) -> status);
  }

  @Test
  @Promise("C3")
  void sends_neither_its_own_token_nor_a_token_in_the_url() {
    send(key("GET", Map.of("token", List.of("secret"), "keys", List.of("")), Duration.ZERO)).join();
    assertThat(first.received().get(0).path()).isEqualTo("/v1/kv/a%20b%2Bc/?keys=");
    assertThat(first.received().get(0).headers()).containsEntry("x-consul-token", "anonymous");
  }

  @Test
  @Promise("A9")
  void write_fails_over_if_no_connection_was_made() throws IOException {
    first.close();
    assertThat(send(key("PUT")).join()).isEqualTo(200);
    assertThat(servers.requests()).isEqualTo(2);
  }

  @Test
  @Promise("A9")
  void write_that_may_have_been_executed_is_not_repeated() {
    first.script(ScriptedServer.always(500, "leadership lost"));
    assertThat(send(key("PUT")).join()).isEqualTo(500);
    first.script((request, out) -> false);
    assertThatThrownBy(send(key("PUT"))::join).hasCauseInstanceOf(ConsulException.class);
    assertThat(second.received()).isEmpty();
  }

  @Test
  void read_fails_over_after_an_error_or_a_broken_connection() {
    first.script(ScriptedServer.always(500, "No cluster leader"));
    assertThat(send(key("GET")).join()).isEqualTo(200);
    first.script((request, out) -> false);
    assertThat(send(key("GET")).join()).isEqualTo(200);
    assertThat(first.received()).hasSize(2);
  }

  @Test
  void blocking_queries_are_limited_delay_no_write_and_end_when_cancelled() {
    first.script(
        (request, out) -> request.line().startsWith("GET") || ScriptedServer.write(out, 200, ""));
    ForwardedRequest watch = key("GET", Map.of(), Duration.ofMinutes(5));
    List<CompletableFuture<Integer>> held = new ArrayList<>();
    while (held.size() < ConsulProxy.BLOCKING_MAX) {
      held.add(send(watch));
      await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> first.received().size() == held.size());
    }
    assertThatThrownBy(send(watch)::join).hasMessageContaining("too many");
    assertThat(send(key("PUT")).join()).isEqualTo(200);

    held.forEach(query -> query.cancel(false));
    await().until(() -> first.openConnections() <= 1);
    assertThat(second.received()).isEmpty();
  }

  @Test
  void cancelled_requests_leave_the_queue() {
    CompletableFuture<Integer> released = new CompletableFuture<>();
    for (int i = 0; i < ConsulProxy.RUNNING_MAX; i++) {
      proxy.send(key("GET"), (status, headers, body) -> released.join());
    }
    for (int i = 0; i < ConsulProxy.QUEUED_MAX; i++) {
      send(key("PUT")).cancel(false);
    }

    CompletableFuture<Integer> next = send(key("PUT"));
    released.complete(200);

    assertThat(next.join()).isEqualTo(200);
  }
}
