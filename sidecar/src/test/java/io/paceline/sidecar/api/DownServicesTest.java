package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.sidecar.api.DownServices.Down;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DownServicesTest {
  private Instant now = Instant.EPOCH;
  private final SnapshotBuilder catalog = new SnapshotBuilder();
  private final DownServices down = new DownServices(catalog::snapshot, () -> now);

  @Test
  void service_is_down_for_24_hours_after_the_member_of_its_last_instance() {
    register("web", "a");
    register("web", "b");
    removeWithNode("web", "a");
    assertThat(down.list()).isEmpty();
    removeWithNode("web", "b");
    now = now.plus(Duration.ofHours(24).minusSeconds(1));
    assertThat(down.list()).containsExactly(new Down("web", "b", Instant.EPOCH));
    now = now.plusSeconds(1);
    assertThat(down.list()).isEmpty();
  }

  @Test
  void deregistered_service_is_not_down_even_if_another_member_fails_at_that_moment() {
    register("web", "a");
    register("db", "b");
    catalog.remove("web", "a", "web");
    removeWithNode("db", "b");
    assertThat(down.list()).extracting(Down::service).containsExactly("db");
  }

  @Test
  void service_is_down_as_soon_as_its_member_has_crashed() {
    register("web", "a");
    catalog.remove("web", "a", "web");
    catalog.putNode(node("a").toBuilder().crashed(true).build());
    assertThat(down.list()).extracting(Down::service).containsExactly("web");
  }

  @Test
  void new_instance_ends_the_state_even_if_it_is_deregistered_again() {
    register("web", "a");
    removeWithNode("web", "a");
    register("WEB", "b");
    catalog.remove("WEB", "b", "WEB");
    assertThat(down.list()).isEmpty();
  }

  @Test
  void deregistered_service_of_an_external_node_is_not_down() {
    register(ServiceInstance.builder("db").port(0).externalNode(node("rds")).build());
    removeWithNode("db", "rds");
    assertThat(down.list()).isEmpty();
  }

  @Test
  void oldest_service_is_dropped_at_the_limit() {
    for (int i = 0; i <= DownServices.SERVICES_MAX; i++) {
      register("s" + i, "a");
      removeWithNode("s" + i, "a");
    }
    assertThat(down.list())
        .hasSize(DownServices.SERVICES_MAX)
        .extracting(Down::service)
        .startsWith("s1");
  }

  private static NodeEntry node(String name) {
    return NodeEntry.builder(name, "10.0.0.1", "dc1").build();
  }

  private void register(String service, String node) {
    register(ServiceInstance.builder(service).port(0).node(node).build());
  }

  private void register(ServiceInstance instance) {
    catalog.putNode(node(instance.node().orElseThrow()));
    catalog.put(ServiceEntry.of(instance, node(instance.node().orElseThrow())));
    down.update();
  }

  private void removeWithNode(String service, String node) {
    catalog.remove(service, node, service);
    catalog.removeNode(node);
    down.update();
  }
}
