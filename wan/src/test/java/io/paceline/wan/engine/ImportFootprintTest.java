package io.paceline.wan.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Measures the heap usage of imported instances, as {@code HeapEstimateTest} does for the local
 * catalog.
 */
@Extended
class ImportFootprintTest {
  private static final int INSTANCES = 20_000;

  @Test
  @Promise("L8")
  void an_imported_instance_takes_about_as_much_as_a_local_one_and_is_charged_for_that() {
    GatewayFixture gateway = new GatewayFixture(1 << 30, "west");
    GatewayFixture.Peer west = gateway.linkToWest();
    long free = gateway.heap.unchargedBytes();
    long before = usedBytes();

    for (int i = 0; i < INSTANCES; i++) {
      NodeEntry node = NodeEntry.builder("node-" + i / 50, "10.0.0.1", "west").build();
      ServiceEntry entry = ServiceEntry.of(pod(i), node);
      west.update(
          GatewayFixture.WEB, false, Map.of(EntryCodec.key(entry), EntryCodec.encode(entry)));
    }

    long measured = (usedBytes() - before) / INSTANCES;
    long charged = (free - gateway.heap.unchargedBytes()) / INSTANCES;
    System.out.printf("an imported pod takes %d bytes, and is charged %d%n", measured, charged);
    assertThat(gateway.west().catalog().service("web").entries()).hasSize(INSTANCES);
    assertThat((double) measured / charged).isBetween(0.5, 1.1);
    assertThat(charged).as("the bound for a local pod").isLessThan(750);
  }

  private static ServiceInstance pod(int number) {
    Map<String, String> meta = new TreeMap<>(Map.of("pod", "web-7d4b9c8f6d-" + number));
    IntStream.range(0, 9).forEach(i -> meta.put("label-" + i, "value-" + i));
    return ServiceInstance.builder("web")
        .id("i" + number)
        .address("10.1." + number / 250 + "." + number % 250)
        .port(8080)
        .tags("production", "http", "v2", "team-1", "public")
        .meta(meta)
        .build();
  }

  /**
   * Returns the heap usage after four GCs, since the serial collector fully compacts the heap only
   * on every fourth collection.
   */
  private static long usedBytes() {
    for (int i = 0; i < 4; i++) {
      System.gc();
    }
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
