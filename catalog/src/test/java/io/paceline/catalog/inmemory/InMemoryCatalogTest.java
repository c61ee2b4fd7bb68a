package io.paceline.catalog.inmemory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistration;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class InMemoryCatalogTest {
  private static final ServiceInstance WEB = ServiceInstance.builder("web").port(80).build();

  private static final HealthCheck TTL = HealthCheck.ttl(Duration.ofHours(1)).id("beat").build();

  @AutoClose private final InMemoryCatalog catalog = InMemoryCatalog.create();

  private ServiceInstance web() {
    return catalog.lookupRegistered("web").entries().get(0).instance();
  }

  @Test
  void to_string_names_the_node() {
    assertThat(catalog).hasToString("InMemoryCatalog[localhost at 127.0.0.1]");
  }

  @Test
  void lookups_show_each_change_when_the_call_returns() {
    catalog.ready().join();
    assertThat(catalog.lookupRegistered("web").isAbsent()).isTrue();

    ServiceRegistration first = catalog.register("web", 81);
    catalog.register("web", 82);
    catalog.register(WEB.toBuilder().id("far").address("192.0.2.1").build());
    first.close();
    assertThat(catalog.registry().deregister(first.id()).join()).isFalse();

    assertThat(catalog.lookupRegistered("web").entries())
        .map(entry -> entry.address() + ":" + entry.port())
        .containsExactlyInAnyOrder("127.0.0.1:82", "192.0.2.1:80");
  }

  @Test
  void watches_receive_the_changes() throws InterruptedException {
    BlockingQueue<ServiceView> views = new LinkedBlockingQueue<>();
    catalog.watch("web", views::add);
    assertThat(views.take().isAbsent()).isTrue();

    catalog.register(WEB);

    assertThat(views.take().entries()).hasSize(1);
  }

  @Test
  void a_listener_with_a_direct_executor_may_register() {
    CompletableFuture<ServiceRegistration> registered = new CompletableFuture<>();
    catalog.watch(
        "web",
        view -> {
          if (!view.isEmpty()) {
            registered.complete(catalog.register("db", 5432));
          }
        },
        Runnable::run);

    catalog.register(WEB);

    assertThat(registered).succeedsWithin(Duration.ofSeconds(50));
  }

  @Test
  void the_registry_sets_the_health_and_drains() {
    catalog.register(WEB, HealthCheck.ttl(Duration.ofHours(1)).id("ttl").build());

    catalog.registry().report("web", "ttl", CheckResult.warning("slow")).join();
    assertThat(web().health()).isEqualTo(HealthStatus.WARNING);

    catalog.registry().drain("web", Duration.ofHours(1)).join();
    assertThat(web().drainingUntil()).isPresent();
  }

  @Test
  void a_network_check_is_critical_and_says_why() {
    catalog.register(
        WEB, HealthCheck.tcp("127.0.0.1", 80).interval(Duration.ofMillis(100)).build());

    await().until(() -> web().checks().get(0).output().contains("runs no network checks"));
    assertThat(web().health()).isEqualTo(HealthStatus.CRITICAL);
  }

  @Test
  void invalid_input_is_rejected_and_changes_nothing() {
    NodeEntry other = NodeEntry.builder("other", "192.0.2.1", "dc1").build();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> catalog.register(WEB.toBuilder().externalNode(other).build()))
        .withMessageContaining("an address instead");
    assertThatIllegalArgumentException().isThrownBy(() -> InMemoryCatalog.create("", "::1"));
    assertThatIllegalArgumentException().isThrownBy(() -> InMemoryCatalog.create("n1", ""));
    assertThat(catalog.snapshot().services()).isEmpty();
  }

  @Test
  void a_closed_catalog_rejects_lookups_and_changes() {
    catalog.close();

    assertThatIllegalStateException().isThrownBy(() -> catalog.lookupRegistered("web"));
    assertThatIllegalStateException().isThrownBy(() -> catalog.register(WEB));
  }

  @Test
  void a_watch_has_an_instance_only_while_its_handle_reports_it_healthy()
      throws InterruptedException {
    ServiceRegistration web = catalog.register(WEB, TTL);
    BlockingQueue<ServiceView> views = new LinkedBlockingQueue<>();
    catalog.watch("web", views::add);
    assertThat(views.take().entries()).isEmpty();
    web.report(CheckResult.PASSING);
    assertThat(views.take().entries()).hasSize(1);
    web.report(CheckResult.critical("down"));
    assertThat(views.take().entries()).isEmpty();
  }

  @Test
  void a_replaced_handle_does_not_report_for_its_successor() {
    ServiceRegistration replaced = catalog.register(WEB, TTL);
    catalog.register(WEB, TTL);
    assertThatIllegalStateException().isThrownBy(() -> replaced.report(CheckResult.PASSING));
    assertThat(web().health()).isEqualTo(HealthStatus.CRITICAL);
  }

  @Test
  void a_handle_reports_only_if_there_is_exactly_one_ttl_check() {
    HealthCheck second = TTL.toBuilder().id("second").build();
    assertThatIllegalStateException()
        .isThrownBy(() -> catalog.register(WEB).report(CheckResult.PASSING))
        .withMessageEndingWith("has 0");
    assertThatIllegalStateException()
        .isThrownBy(() -> catalog.register(WEB, TTL, second).report(CheckResult.PASSING))
        .withMessageEndingWith("has 2");
  }

  @Test
  void a_chooser_applies_all_of_its_filters() {
    catalog.register(WEB.toBuilder().id("b").tags("b").build());
    catalog.register(WEB.toBuilder().id("both").tags("a", "b").build());
    var chooser =
        ServiceChooser.builder(catalog, "web")
            .filter(ServiceFilter.tag("a"))
            .filter(ServiceFilter.tag("b"))
            .build();
    assertThat(chooser.selection().entries())
        .map(entry -> entry.instance().id())
        .containsExactly("both");
  }
}
