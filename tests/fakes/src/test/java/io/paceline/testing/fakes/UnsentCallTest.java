package io.paceline.testing.fakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.engine.Balancer;
import io.paceline.catalog.balancer.engine.CallAttempt;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An attempt is sent or given up, never both. The first attempt goes to the zone of node a. */
@Timeout(60)
class UnsentCallTest {
  private final FakeSource catalog = new FakeSource();
  private final ServiceChooser chooser =
      ServiceChooser.builder(catalog.front(), "orders")
          .zone("a")
          .clock(InstantSource.fixed(Instant.now()))
          .build();
  private final ServerSocket open = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final SilentHost silent = new SilentHost();
  private final CompletableFuture<ConnectException> givenUp = new CompletableFuture<>();

  UnsentCallTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    open.close();
    silent.close();
  }

  @Test
  @Promise("B4")
  void an_attempt_that_was_given_up_for_a_silent_host_can_no_longer_be_sent() throws Exception {
    register("a", silent.port());
    register("b", open.getLocalPort());
    CallAttempt attempt = begin();
    attempt.watch(givenUp::complete);

    assertThat(givenUp.get())
        .hasMessage("could not connect to orders at 127.0.0.1:" + silent.port());
    assertThat(attempt.markSent()).isFalse();
    assertThat(attempt.retry().orElseThrow().entry().node().name()).isEqualTo("b");
    assertThat(catalog.probed()).containsExactly("a");
  }

  @Test
  @Promise("B5")
  void a_slow_client_keeps_its_instance_until_that_is_withdrawn() throws Exception {
    ServiceInstance a = register("a", open.getLocalPort());
    register("b", open.getLocalPort());
    CallAttempt attempt = begin();
    attempt.watch(givenUp::complete);
    open.accept().close(); // the probe

    catalog.remove(a);
    assertThat(givenUp.get()).hasMessageContaining("withdrawn");
    assertThat(attempt.retry()).isPresent();
    assertThat(catalog.probed()).isEmpty();
  }

  @Test
  void an_attempt_is_not_given_up_if_the_retry_budget_is_used_up() throws Exception {
    register("a", 0);
    register("b", 0);
    for (int i = 0; i < 200; i++) {
      CallAttempt failed = begin();
      failed.end(CallOutcome.CONNECT_FAILURE);
      failed.retry().ifPresent(CallAttempt::close);
    }
    // The next call deposits a fifth of a retry, which must not complete one.
    for (boolean isRetried = false; !isRetried; ) {
      CallAttempt failed = begin();
      failed.end(CallOutcome.CONNECT_FAILURE);
      isRetried = failed.retry().isPresent();
    }
    register("a", silent.port());
    register("b", open.getLocalPort());

    CallAttempt attempt =
        Balancer.of(chooser)
            .choose(Routing.DEFAULT, it -> it.port() == silent.port())
            .orElseThrow()
            .begin();
    attempt.handOver();
    assertThat(attempt.markSent()).isTrue();
  }

  @Test
  @Promise("B4")
  void an_attempt_that_was_sent_is_never_retried() {
    register("a", 0);
    register("b", open.getLocalPort());
    CallAttempt attempt = begin();
    assertThat(attempt.markSent()).isTrue();
    attempt.end(CallOutcome.CONNECT_FAILURE);
    assertThat(attempt.retry()).isEmpty();
  }

  @Test
  @Promise("B5")
  void the_last_instance_keeps_its_call_and_a_later_failure_is_not_retried() throws Exception {
    register("a", silent.port());
    CallAttempt attempt = begin();
    attempt.handOver();
    assertThat(catalog.probed()).containsExactly("a");

    register("b", open.getLocalPort());
    attempt.fail(new IOException("connection reset"));
    assertThat(attempt.retry()).isEmpty();
  }

  @Test
  @Promise("B5")
  void a_function_is_not_run_for_a_silent_host() throws Exception {
    register("a", silent.port());
    register("b", open.getLocalPort());
    assertThat(chooser.<String>call(instance -> instance.node().name())).isEqualTo("b");
  }

  @Test
  void a_udp_instance_is_called_although_its_host_ignores_tcp() throws Exception {
    catalog.put("a", register("a", silent.port()).toBuilder().transport(Transport.UDP).build());
    register("b", open.getLocalPort());
    assertThat(chooser.<String>call(instance -> instance.node().name())).isEqualTo("a");
  }

  @Test
  void a_host_behind_a_proxy_is_not_probed() throws Exception {
    register("a", silent.port());
    register("b", open.getLocalPort());
    CallAttempt attempt = begin();
    attempt.setProxied(true);
    attempt.handOverWithoutRetry();
    assertThat(attempt.isSent()).isTrue();
    assertThat(catalog.probed()).isEmpty();
  }

  @Test
  void a_timeout_of_zero_turns_the_probe_off() throws Exception {
    register("a", silent.port());
    register("b", open.getLocalPort());
    ServiceChooser patient =
        ServiceChooser.builder(catalog.front(), "orders")
            .zone("a")
            .probeTimeout(Duration.ZERO)
            .build();
    assertThat(patient.<String>call(instance -> instance.node().name())).isEqualTo("a");
  }

  @Test
  void a_connect_failure_is_not_retried_if_the_instance_accepts_connections() {
    register("a", open.getLocalPort());
    register("b", open.getLocalPort());
    List<ServiceEntry> tried = new ArrayList<>();
    ServiceChooser.Call<String> redirected =
        instance -> {
          tried.add(instance);
          throw new ConnectException("the target of a redirect refused");
        };
    assertThatThrownBy(() -> chooser.call(redirected)).isInstanceOf(ConnectException.class);
    assertThat(tried).hasSize(1).noneMatch(Balancer.of(chooser)::isEjected);
  }

  @Test
  void an_asynchronous_call_that_could_not_connect_is_retried() throws Exception {
    register("a", silent.port());
    register("b", open.getLocalPort());
    assertThat(failingAtA(new ConnectException()).get()).isEqualTo("b");
  }

  @Test
  @Promise("B4")
  void an_asynchronous_call_that_may_have_arrived_ejects_but_is_not_retried() throws Exception {
    register("a", open.getLocalPort());
    register("b", open.getLocalPort());
    var bug = new IllegalStateException("a bug in the caller");
    var reset = new IOException("connection reset");

    assertThatThrownBy(failingAtA(bug)::get).hasCause(bug);
    assertThatThrownBy(failingAtA(reset)::get).hasCause(reset);
    assertThat(failingAtA(reset).get()).isEqualTo("b");
  }

  @Test
  void an_asynchronous_call_without_an_instance_fails() {
    assertThatThrownBy(failingAtA(new IOException())::get)
        .hasCauseInstanceOf(NoInstanceException.class);
  }

  private CompletableFuture<String> failingAtA(Exception failure) {
    return chooser.callAsync(
        Routing.DEFAULT,
        instance ->
            instance.node().name().equals("a")
                ? CompletableFuture.<String>failedFuture(failure)
                : CompletableFuture.completedFuture(instance.node().name()),
        response -> CallOutcome.SUCCESS);
  }

  private CallAttempt begin() {
    return Balancer.of(chooser).choose().orElseThrow().begin();
  }

  private ServiceInstance register(String node, int port) {
    ServiceInstance instance =
        ServiceInstance.builder("orders").node(node).zone(node).port(port).build();
    catalog.put(node, instance);
    return instance;
  }
}
