package io.paceline.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolver.ResolutionResult;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.testing.fakes.FakeSource;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the updates that a channel receives. The test runs the channel's tasks step by step. */
class CatalogNameResolverTest {
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final MemorySource source = new MemorySource();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<ResolutionResult> results = new ArrayList<>();
  private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
  private final SynchronizationContext channel =
      new SynchronizationContext(
          (thread, e) -> {
            throw new AssertionError(e);
          });

  private final DefaultServiceCatalog catalog = DefaultServiceCatalog.open(source);

  @AfterEach
  void stopTimer() {
    timer.shutdownNow();
  }

  private NameResolver start() {
    return start(new PacelineNameResolverProvider(catalog));
  }

  private NameResolver start(PacelineNameResolverProvider provider) {
    NameResolver.Args args =
        NameResolver.Args.newBuilder()
            .setDefaultPort(80)
            .setProxyDetector(address -> null)
            .setSynchronizationContext(channel)
            .setScheduledExecutorService(timer)
            .setServiceConfigParser(new NoServiceConfig())
            .setOffloadExecutor(tasks::add)
            .build();
    NameResolver resolver =
        Objects.requireNonNull(provider.newNameResolver(URI.create("paceline:///orders"), args));
    resolver.start(
        new NameResolver.Listener2() {
          @Override
          public void onResult(ResolutionResult result) {
            throw new AssertionError("onResult2 is called instead");
          }

          @Override
          public Status onResult2(ResolutionResult result) {
            results.add(result);
            return Status.OK;
          }

          @Override
          public void onError(Status error) {
            throw new AssertionError("onResult2 is called instead");
          }
        });
    runTasks();
    return resolver;
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private void put(String node, HealthStatus health) {
    ServiceInstance instance =
        InstanceBuilder.of("orders")
            .node(node)
            .port(8080)
            .zone("eu-1")
            .weights(Weights.of(3, 1))
            .checkReports(List.of(CheckReport.builder("c", health).build()))
            .build();
    builder.put(ServiceEntry.of(instance, NodeEntry.builder(node, "10.0.0.1", "dc1").build()));
    source.publish(builder.snapshot());
    runTasks();
  }

  private List<EquivalentAddressGroup> lastAddresses() {
    return results.get(results.size() - 1).getAddressesOrError().getValue();
  }

  /**
   * Without coalescing, the channel's executor would start a thread for every failed connection.
   */
  @Test
  void a_burst_of_refreshes_is_coalesced() {
    NameResolver resolver = start();
    for (int i = 0; i < 50; i++) {
      resolver.refresh();
    }
    assertThat(tasks).hasSize(1);
  }

  @Test
  void channel_waits_for_the_service_to_load() {
    FakeSource source = new FakeSource();
    source.pending(true);
    start(
        new PacelineNameResolverProvider(
            name -> ServiceChooser.builder(source.serviceCatalog(), name).build()));
    assertThat(results).isEmpty();

    source.put("n", ServiceInstance.builder("orders").port(80).build()).pending(false);
    runTasks();

    assertThat(results)
        .map(result -> result.getAddressesOrError().getValue().get(0).getAttributes())
        .map(at -> at.get(PacelineAttributes.NODE) + " " + at.get(PacelineAttributes.DC))
        .containsOnly("n dc1");
  }

  @Test
  void unknown_service_keeps_its_addresses_or_else_fails_with_the_reason() {
    builder.freshness(FreshnessCause.UNAVAILABLE.unknown("no seed has answered"));
    source.publish(builder.snapshot());
    start();
    assertThat(results.get(0).getAddressesOrError().getStatus().getDescription())
        .contains("no seed has answered");

    put("n1", HealthStatus.PASSING);
    builder.remove("orders", "n1", "orders");
    source.publish(builder.snapshot());
    runTasks();
    assertThat(lastAddresses()).hasSize(1);
  }

  @Test
  void a_result_is_delivered_although_the_catalog_closes_before_the_channel_takes_it() {
    start();
    channel.execute(
        () -> {
          put("n1", HealthStatus.PASSING);
          catalog.close();
        });
    assertThat(lastAddresses()).hasSize(1);
  }

  @Test
  void an_address_has_the_attributes_of_its_instance() {
    start();
    put("n1", HealthStatus.PASSING);
    assertThat(lastAddresses()).hasSize(1);
    EquivalentAddressGroup group = lastAddresses().get(0);
    assertThat(group.getAddresses()).containsExactly(new InetSocketAddress("10.0.0.1", 8080));
    assertThat(group.getAttributes().get(PacelineAttributes.SHARE)).isEqualTo(1.0);
    assertThat(group.getAttributes().get(PacelineAttributes.WEIGHT)).isEqualTo(3);
    assertThat(group.getAttributes().get(PacelineAttributes.ZONE)).isEqualTo("eu-1");
    assertThat(group.getAttributes().get(PacelineAttributes.NODE)).isEqualTo("n1");
    assertThat(group.getAttributes().get(PacelineAttributes.ID)).isEqualTo("orders");
  }

  @Test
  void a_service_without_a_healthy_instance_is_an_error_with_the_instance_count() {
    start();
    put("n1", HealthStatus.CRITICAL);
    Status status = results.get(results.size() - 1).getAddressesOrError().getStatus();
    assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(status.getDescription()).contains("orders").contains("(1 registered)");
    put("n2", HealthStatus.PASSING);
    assertThat(lastAddresses()).hasSize(1);
  }

  @Test
  void a_refresh_reports_the_same_addresses_again() {
    put("n1", HealthStatus.PASSING);
    NameResolver resolver = start();
    List<EquivalentAddressGroup> first = lastAddresses();
    int before = results.size();
    resolver.refresh();
    runTasks();
    assertThat(results).hasSize(before + 1);
    assertThat(lastAddresses()).isEqualTo(first);
  }

  @Test
  void the_listener_is_not_called_after_shutdown() {
    NameResolver resolver = start();
    int before = results.size();
    resolver.refresh(); // a refresh is already in progress
    resolver.shutdown();
    runTasks();
    put("n1", HealthStatus.PASSING);
    assertThat(results).hasSize(before);
  }

  @Test
  void a_target_must_name_a_service_and_another_scheme_is_left_to_others() {
    PacelineNameResolverProvider provider = new PacelineNameResolverProvider(catalog);
    NameResolver.Args args =
        NameResolver.Args.newBuilder()
            .setDefaultPort(80)
            .setProxyDetector(address -> null)
            .setSynchronizationContext(channel)
            .setScheduledExecutorService(timer)
            .setServiceConfigParser(new NoServiceConfig())
            .build();
    assertThatThrownBy(() -> provider.newNameResolver(URI.create("paceline://orders"), args))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("paceline:///SERVICE");
    assertThat(provider.newNameResolver(URI.create("dns:///orders"), args)).isNull();
    assertThat(provider.newNameResolver(URI.create("paceline:///orders"), args))
        .extracting(resolver -> resolver.getServiceAuthority())
        .isEqualTo("orders");
  }

  private static final class NoServiceConfig extends NameResolver.ServiceConfigParser {
    @Override
    public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> raw) {
      return NameResolver.ConfigOrError.fromConfig(raw);
    }
  }
}
