package io.paceline.catalog.inmemory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class InMemoryCatalogTest {
  private static final ServiceInstance WEB = ServiceInstance.builder("web").port(80).build();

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

    String first = catalog.register("web", 81);
    catalog.register("web", 82);
    catalog.register(WEB.toBuilder().id("far").address("192.0.2.1").build());
    assertThat(catalog.deregister(first)).isTrue();
    assertThat(catalog.deregister(first)).isFalse();

    assertThat(catalog.lookupRegistered("web").entries())
        .map(entry -> entry.address() + ":" + entry.port())
        .containsExactlyInAnyOrder("127.0.0.1:82", "192.0.2.1:80");
  }

  @Test
  void watches_receive_the_changes() throws InterruptedException {
    BlockingQueue<CatalogEvent> events = new LinkedBlockingQueue<>();
    catalog.watch("web", events::add);
    assertThat(events.take()).isInstanceOf(CatalogEvent.Current.class);

    catalog.register(WEB);

    assertThat(events.take()).isInstanceOf(CatalogEvent.Registered.class);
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
    catalog.register(WEB, HealthCheck.tcp("127.0.0.1", 80).build());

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
}
