package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.testing.fakes.FakeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Tests how two registries are merged. The system tests cover this with real Eureka and Consul
 * servers.
 */
class UnionSourceTest {
  private static final String LOOPBACK = "127.0.0.1";
  private static final Map<String, String> MARKED = Map.of(ProcessMark.KEY, "first");

  private final FakeSource primary = new FakeSource();
  private final FakeRegistry other = new FakeRegistry();
  private final UnionSource source =
      new UnionSource(primary, List.of(other), "dc1", QueryTags.NONE, Duration.ofMillis(5));
  private final DefaultServiceCatalog union = primary.serviceCatalog().withSource(source);

  @AfterEach
  void close() {
    union.close();
  }

  @Test
  void an_instance_is_recognized_by_its_resolved_address() {
    register(1, Map.of());
    list(listed("localhost", 1, Map.of()), listed("localhost", 2, Map.of()));
    assertThat(ports()).containsExactly(1, 2);
  }

  @Test
  void a_process_is_recognized_by_its_mark_at_any_address() {
    register(1, MARKED);
    list(listed("192.0.2.1", 1, MARKED));
    assertThat(union.lookup("orders").entries())
        .extracting(ServiceEntry::address)
        .containsExactly(LOOPBACK);
  }

  @Test
  void a_stale_listing_is_ignored_until_a_new_process_has_its_address() {
    ServiceInstance instance = register(1, MARKED);
    list(listed(LOOPBACK, 1, MARKED));
    primary.remove(instance);
    assertThat(ports()).isEmpty();
    list(listed(LOOPBACK, 1, MARKED), listed(LOOPBACK, 2, Map.of()));
    assertThat(ports()).containsExactly(2);
    list(listed(LOOPBACK, 1, Map.of()));
    assertThat(ports()).containsExactly(1);
  }

  @Test
  void a_caller_that_cannot_join_sees_all_instances_of_the_other_registry() {
    primary.freshness(FreshnessCause.UNAVAILABLE.unknown("not joined"));
    list(listed(LOOPBACK, 1, MARKED), listed(LOOPBACK, 2, Map.of()));
    assertThat(ports()).containsExactly(1, 2);
  }

  @Test
  void an_instance_keeps_its_metadata_and_an_invalid_one_hides_no_other() {
    list(
        listed(LOOPBACK, -1, Map.of()),
        listed("[::1]", 1, Map.of("management.port", "9", "@class", "", "zone", "b")));
    ServiceEntry entry = union.lookup("orders").entries().get(0);
    assertThat(entry.address()).isEqualTo("::1");
    assertThat(entry.instance().zone()).contains("b");
    assertThat(entry.instance().meta()).containsEntry("management.port", "9");
  }

  @Test
  void the_view_is_not_replaced_if_only_the_order_changes() {
    list(listed(LOOPBACK, 1, Map.of()), listed(LOOPBACK, 2, Map.of()));
    Object before = union.lookup("orders");
    list(listed(LOOPBACK, 2, Map.of()), listed(LOOPBACK, 1, Map.of()));
    assertThat(union.lookup("orders")).isSameAs(before);
  }

  @Test
  void a_registry_that_fails_or_hangs_keeps_its_instances_and_delays_no_change() {
    list(listed(LOOPBACK, 2, Map.of()));
    answer(
        () -> {
          throw new IllegalStateException("the server is down");
        });
    assertThat(ports()).containsExactly(2);

    CompletableFuture<List<DefaultServiceInstance>> hanging = new CompletableFuture<>();
    other.answer = hanging::join;
    await().until(() -> hanging.getNumberOfDependents() == 1);
    register(1, Map.of());
    assertThat(ports()).containsExactly(1, 2);
    hanging.complete(List.of());
    await().until(() -> ports().equals(List.of(1)));
  }

  @Test
  void the_number_of_polled_services_is_limited() {
    other.answer = () -> List.of(listed(LOOPBACK, 1, Map.of()));
    for (int i = 0; i <= UnionSource.MAX_SERVICES; i++) {
      union.lookup("service-" + i);
    }
    int before = other.reads.get();
    await().until(() -> other.reads.get() > before + 2 * UnionSource.MAX_SERVICES);
    assertThat(source.snapshot().listings()).hasSize(UnionSource.MAX_SERVICES);
  }

  private ServiceInstance register(int port, Map<String, String> meta) {
    ServiceInstance instance =
        InstanceBuilder.of("orders").node("a").address(LOOPBACK).port(port).meta(meta).build();
    primary.put("a", instance);
    return instance;
  }

  private static DefaultServiceInstance listed(String host, int port, Map<String, String> meta) {
    return new DefaultServiceInstance(host + ":" + port, "ORDERS", host, port, false, meta);
  }

  private void list(DefaultServiceInstance... instances) {
    answer(() -> List.of(instances));
  }

  /**
   * Sets the other registry's response and waits for two reads. By the time the second read starts,
   * the first result has been published.
   */
  private void answer(Supplier<List<DefaultServiceInstance>> answer) {
    other.answer = answer;
    int before = other.reads.get();
    union.lookup("orders");
    await().until(() -> other.reads.get() >= before + 2);
  }

  private List<Integer> ports() {
    return union.lookup("orders").entries().stream().map(ServiceEntry::port).sorted().toList();
  }

  private static final class FakeRegistry implements DiscoveryClient {
    final AtomicInteger reads = new AtomicInteger();
    volatile Supplier<List<DefaultServiceInstance>> answer = List::of;

    @Override
    public List<org.springframework.cloud.client.ServiceInstance> getInstances(String service) {
      reads.incrementAndGet();
      return List.copyOf(answer.get());
    }

    @Override
    public List<String> getServices() {
      return List.of("orders");
    }

    @Override
    public String description() {
      return "another registry";
    }
  }
}
