package io.paceline.testing.fakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.Attempt.Delivery;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.balancer.Balancer;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which failures are safe to retry. The chooser prefers node a's zone, so the first attempt
 * goes there.
 */
@Timeout(60)
class UnsentCallTest {
  private final FakeSource catalog = new FakeSource();
  private final ServiceChooser chooser =
      ServiceChooser.builder(catalog.serviceCatalog(), "orders")
          .zone("a")
          .clock(InstantSource.fixed(Instant.now()))
          .build();

  @ParameterizedTest
  @Promise("B4")
  @CsvSource({"UNSENT, 6", "IDEMPOTENT, 4", "MAYBE_SENT, 1"})
  void the_delivery_limits_the_attempts_of_a_call_that_cannot_connect(
      Delivery delivery, int expected) {
    List.of("a", "b", "c", "d", "e", "f").forEach(this::register);
    int attempts = 0;
    for (var next = Optional.of(begin()); next.isPresent(); attempts++) {
      next = next.get().retry(new ConnectException(), delivery);
    }
    assertThat(attempts).isEqualTo(expected);
  }

  @Test
  void a_connect_failure_is_recognized_as_a_cause() {
    register("a");
    register("b");
    var wrapped = new RuntimeException(new IOException(new ConnectException()));
    assertThat(begin().retry(wrapped, Delivery.UNSENT)).isPresent();
  }

  @Test
  void an_adapter_can_report_an_unknown_exception_as_a_connect_failure() {
    register("a");
    register("b");
    Attempt attempt = begin();
    attempt.end(CallOutcome.CONNECT_FAILURE);
    assertThat(attempt.retry(new IOException("no route"), Delivery.UNSENT)).isPresent();
  }

  @ParameterizedTest
  @Promise("B4")
  @EnumSource
  void no_other_failure_is_retried(Delivery delivery) {
    register("a");
    register("b");
    assertThat(begin().retry(new IOException("connection reset"), delivery)).isEmpty();
  }

  @ParameterizedTest
  @Promise("B4")
  @ValueSource(strings = {"orders", "missing"})
  void the_connect_failure_of_a_nested_call_is_not_retried_and_ejects_nothing(String service) {
    register("a");
    register("b");
    ServiceChooser inner = ServiceChooser.builder(catalog.serviceCatalog(), service).build();
    List<ServiceEntry> tried = new ArrayList<>();
    ServiceChooser.Call<String> refused =
        instance -> {
          throw new ConnectException();
        };
    ServiceChooser.Call<String> outer =
        instance -> {
          tried.add(instance);
          return inner.call(refused);
        };

    assertThatThrownBy(() -> chooser.idempotent().call(outer)).isInstanceOf(ConnectException.class);
    assertThat(tried).hasSize(1).noneMatch(Balancer.of(chooser)::isEjected);
  }

  @Test
  @Promise("B4")
  void a_function_runs_once_because_its_connect_failure_may_follow_a_redirect() {
    List.of("a", "b", "c").forEach(this::register);
    List<ServiceEntry> tried = new ArrayList<>();
    ServiceChooser.Call<String> blocking =
        instance -> {
          tried.add(instance);
          throw new ConnectException();
        };

    assertThatThrownBy(() -> chooser.call(blocking)).isInstanceOf(ConnectException.class);
    assertThat(tried).hasSize(1);

    CompletableFuture<String> result =
        chooser.callAsync(
            Routing.DEFAULT,
            instance -> {
              tried.add(instance);
              return CompletableFuture.failedFuture(new ConnectException());
            },
            response -> CallOutcome.SUCCESS);

    assertThatThrownBy(result::get).hasCauseInstanceOf(ConnectException.class);
    assertThat(tried).hasSize(2).allMatch(Balancer.of(chooser)::isEjected);
  }

  @Test
  void an_idempotent_call_that_cannot_reconnect_is_retried() throws Exception {
    register("a");
    register("b");
    // Mimic the exception that OkHttp throws when an instance is killed.
    var reconnect = new ConnectException();
    reconnect.addSuppressed(new IOException("unexpected end of stream"));

    assertThat(failingAtA(reconnect).get()).isEqualTo("b");
  }

  @Test
  void an_asynchronous_call_that_could_not_connect_is_retried() throws Exception {
    register("a");
    register("b");
    assertThat(failingAtA(new ConnectException()).get()).isEqualTo("b");
  }

  @Test
  @Promise("B4")
  void an_asynchronous_call_that_may_have_arrived_ejects_but_is_not_retried() throws Exception {
    register("a");
    register("b");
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
    return chooser
        .idempotent()
        .callAsync(
            Routing.DEFAULT,
            instance ->
                instance.node().name().equals("a")
                    ? CompletableFuture.<String>failedFuture(failure)
                    : CompletableFuture.completedFuture(instance.node().name()),
            response -> CallOutcome.SUCCESS);
  }

  private Attempt begin() {
    return Balancer.of(chooser).choose().orElseThrow().begin();
  }

  private void register(String node) {
    catalog.put(node, InstanceBuilder.of("orders").node(node).zone(node).port(80).build());
  }
}
