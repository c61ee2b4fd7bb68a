package io.paceline.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.client.BufferedTransport;
import io.paceline.consul.client.Cancellation;
import io.paceline.consul.client.ConsulRequest;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.status.ConsulException;
import io.paceline.consul.status.ConsulException.Kind;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The thread around the loop, with three servers of which some hang. */
final class AgentlessRegistrationTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final FakeConsul consul = new FakeConsul(System::nanoTime);
  private final Set<ConsulAddress> hanging = ConcurrentHashMap.newKeySet();
  private final AtomicInteger hung = new AtomicInteger();
  private final ConsulServers servers =
      new ConsulServers(
          new ServerGroup(
              ConsulConfig.of("a", "b", "c"),
              new Hanging(),
              System::nanoTime,
              new SplittableRandom(1)));
  private final AgentlessRegistration registration = start("web-1");

  private AgentlessRegistration start(String node) {
    return AgentlessRegistration.start(
        servers, RegistrationConfig.builder(node, "10.0.0.1").expectedProcesses(1).build());
  }

  /** Says nothing until the deadline where it hangs. */
  private final class Hanging implements BufferedTransport {
    @Override
    public ConsulResponse execute(
        ConsulAddress server, ConsulRequest request, Cancellation cancellation)
        throws ConsulException {
      if (hanging.contains(server)) {
        hung.incrementAndGet();
        boolean late = cancellation.sleep(request.deadline().toNanos());
        throw new ConsulException(late ? Kind.UNREACHABLE : Kind.CANCELLED, "no answer");
      }
      synchronized (consul) {
        return consul.execute(server, request, cancellation);
      }
    }

    @Override
    public void close() {}
  }

  @AfterEach
  void close() {
    registration.abort();
  }

  private void register(String id) throws Exception {
    registration
        .register(ServiceInstance.builder("web").id(id).port(80).build())
        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void node_is_out_of_the_catalog_when_leaving_ends_although_two_of_three_servers_hang()
      throws Exception {
    register("a");
    hanging.addAll(Set.of(ConsulAddress.parse("a"), ConsulAddress.parse("b")));
    assertThat(registration.leave(Duration.ZERO)).isTrue();
    assertThat(consul.hasNode("paceline-web-1")).isFalse();
  }

  @Test
  void request_that_hangs_does_not_keep_the_process_from_leaving() throws Exception {
    register("a");
    hanging.addAll(servers.addresses());
    var waiting = registration.register(ServiceInstance.builder("web").port(0).id("b").build());
    await().until(() -> hung.get() > 0);
    hanging.remove(ConsulAddress.parse("c"));
    assertThat(registration.leave(Duration.ZERO)).isTrue();
    assertThat(consul.hasNode("paceline-web-1")).isFalse();
    assertThat(waiting).isCompletedExceptionally();
  }

  @Test
  void leaving_gives_up_when_no_server_answers() throws Exception {
    register("a");
    hanging.addAll(servers.addresses());
    assertThat(registration.leave(Duration.ofSeconds(4))).isFalse();
  }

  @Test
  void code_that_is_chained_to_a_future_may_wait_for_another_registration() throws Exception {
    AgentlessRegistration late;
    CompletableFuture<?> chained;
    synchronized (consul) { // no future completes before its code is chained
      late = start("web-2");
      chained =
          CompletableFuture.allOf(
              late.nodeRegistered().thenRun(() -> late.register(web("a")).join()),
              late.register(web("b")).thenRun(() -> late.register(web("c")).join()));
    }
    try {
      chained.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    } finally {
      late.abort();
    }
    assertThat(consul.services("paceline-web-2")).containsExactly("a", "b", "c");
  }

  private static ServiceInstance web(String id) {
    return ServiceInstance.builder("web").port(0).id(id).build();
  }

  @Test
  void future_of_a_denied_service_fails_with_the_reason() {
    synchronized (consul) {
      consul.refusal =
          request ->
              Optional.of(FakeConsul.error(403, "Permission denied"))
                  .filter(denied -> request.body().contains("\"bad\""));
    }
    assertThat(registration.register(web("bad")))
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withMessageContaining("Permission denied");
  }

  @Test
  void close_removes_the_node() throws Exception {
    try (registration) {
      register("a");
      assertThat(consul.hasNode("paceline-web-1")).isTrue();
    }
    assertThat(consul.hasNode("paceline-web-1")).isFalse();
  }

  @Test
  void abort_keeps_the_node_even_if_close_follows() throws Exception {
    try (registration) {
      register("a");
      registration.abort();
    }
    assertThat(consul.hasNode("paceline-web-1")).isTrue();
  }
}
