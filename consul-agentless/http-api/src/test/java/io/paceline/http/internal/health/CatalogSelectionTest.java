package io.paceline.http.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.testing.Randomized;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class CatalogSelectionTest {
  private final SnapshotBuilder catalog = new SnapshotBuilder();

  @Randomized(budgetSeconds = 2)
  void selects_what_a_scan_would_whatever_the_order_of_the_snapshots(long seed) {
    Random random = new Random(seed);
    Predicate<ServiceEntry> isEven = entry -> entry.port() % 2 == 0;
    var selection = CatalogSelection.ofInstances(isEven);
    List<CatalogSnapshot> history = new ArrayList<>();
    for (int step = 0; step < 500; step++) {
      String service = List.of("web", "WEB", "db", "Queue").get(random.nextInt(4));
      String node = "n" + random.nextInt(2);
      String id = "i" + random.nextInt(2);
      if (random.nextBoolean()) {
        catalog.put(entry(service, node, id, random.nextInt(1, 5)));
      } else {
        catalog.remove(service, node, id);
      }
      history.add(catalog.snapshot());
      CatalogSnapshot read = history.get(Math.max(0, step - random.nextInt(4)));
      assertThat(selection.in(read.services()))
          .containsExactlyElementsOf(
              read.services().stream().flatMap(view -> view.select(isEven).stream()).toList());
    }
  }

  @Test
  void tests_only_the_instances_that_have_changed() {
    List<ServiceEntry> tested = new ArrayList<>();
    var selection = CatalogSelection.ofInstances(tested::add);
    for (int id = 0; id < 100; id++) {
      catalog.put(entry("web", "n1", "i" + id, 80));
    }
    assertThat(selection.in(catalog.snapshot().services())).hasSize(100);
    tested.clear();

    ServiceEntry moved = entry("web", "n1", "i7", 81);
    catalog.put(moved);
    assertThat(selection.in(catalog.snapshot().services())).hasSize(100).contains(moved);
    assertThat(tested).containsExactly(moved);
  }

  @Randomized(budgetSeconds = 2)
  void selects_the_nodes_that_a_scan_would(long seed) {
    Random random = new Random(seed);
    Predicate<NodeEntry> isLocal = node -> node.dc().equals("dc1");
    var selection = CatalogSelection.ofNodes(isLocal);
    for (int step = 0; step < 500; step++) {
      String name = List.of("a", "A", "b", "C", "_").get(random.nextInt(5));
      if (random.nextBoolean()) {
        catalog.putNode(NodeEntry.builder(name, "10.0.0.1", "dc" + random.nextInt(1, 3)).build());
      } else {
        catalog.removeNode(name);
      }
      Collection<NodeEntry> nodes = catalog.snapshot().nodes();

      assertThat(selection.in(nodes))
          .containsExactlyElementsOf(nodes.stream().filter(isLocal).toList());
    }
  }

  private static ServiceEntry entry(String service, String node, String id, int port) {
    return ServiceEntry.of(
        InstanceBuilder.of(service).id(id).port(port).build(),
        NodeEntry.builder(node, "10.0.0.1", "dc1").build());
  }
}
