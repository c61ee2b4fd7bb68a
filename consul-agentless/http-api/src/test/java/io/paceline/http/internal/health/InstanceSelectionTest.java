package io.paceline.http.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.testing.Randomized;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class InstanceSelectionTest {
  private final SnapshotBuilder catalog = new SnapshotBuilder();

  @Randomized(budgetSeconds = 2)
  void selects_what_a_scan_would_whatever_the_order_of_the_snapshots(long seed) {
    Random random = new Random(seed);
    Predicate<ServiceEntry> isEven = entry -> entry.port() % 2 == 0;
    InstanceSelection selection = new InstanceSelection(isEven);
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
      assertThat(selection.in(read))
          .containsExactlyElementsOf(
              read.services().stream().flatMap(view -> view.select(isEven).stream()).toList());
    }
  }

  @Test
  void tests_only_the_instances_that_have_changed() {
    List<ServiceEntry> tested = new ArrayList<>();
    InstanceSelection selection = new InstanceSelection(tested::add);
    for (int id = 0; id < 100; id++) {
      catalog.put(entry("web", "n1", "i" + id, 80));
    }
    assertThat(selection.in(catalog.snapshot())).hasSize(100);
    tested.clear();

    ServiceEntry moved = entry("web", "n1", "i7", 81);
    catalog.put(moved);
    assertThat(selection.in(catalog.snapshot())).hasSize(100).contains(moved);
    assertThat(tested).containsExactly(moved);
  }

  private static ServiceEntry entry(String service, String node, String id, int port) {
    return ServiceEntry.of(
        InstanceBuilder.of(service).id(id).port(port).build(),
        NodeEntry.builder(node, "10.0.0.1", "dc1").build());
  }
}
