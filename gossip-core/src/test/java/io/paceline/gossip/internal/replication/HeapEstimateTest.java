package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares a replica's estimated size with its measured heap usage. */
@Extended
class HeapEstimateTest {
  private static final long FILLED_BYTES = 30 << 20;
  private static final NodeEntry NODE = NodeEntry.builder("owner", "10.0.0.1", "dc1").build();

  static Stream<Named<InstanceBuilder>> shapes() {
    Map<String, String> pairs =
        IntStream.range(0, 500).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "v"));
    CheckReport check = CheckReport.builder("up", HealthStatus.PASSING).type("http").build();
    return Stream.of(
        Named.of(
            "usual",
            service()
                .address("10.1.2.3")
                .tags("v1", "blue")
                .meta(Map.of("a", "b"))
                .putCheckReport(check)),
        Named.of("external", service().externalNode(NODE.toBuilder().meta(pairs).build())),
        Named.of("tags", service().tags(Collections.nCopies(15_000, "a"))),
        Named.of("meta", service().meta(pairs)),
        Named.of("checks", service().checkReports(Collections.nCopies(500, check))),
        Named.of("wide text", service().tags("€" + "x".repeat(10_000))));
  }

  @ParameterizedTest
  @MethodSource("shapes")
  @Promise("L8")
  void the_estimate_is_close_to_the_measured_size(InstanceBuilder shape) {
    assertEstimate(null, FILLED_BYTES, i -> shape.service("service-" + i).build());
  }

  @Test
  @Promise("L8")
  void instances_that_share_their_parts_are_charged_what_they_take() {
    long each = assertEstimate(new RecordPool(), FILLED_BYTES / 2, RecordPoolTest::pod);

    assertThat(each).isLessThan(750);
  }

  /**
   * Fills a log and a catalog and checks the size estimate against measured heap usage. Returns the
   * estimated bytes per instance.
   */
  private static long assertEstimate(
      @Nullable RecordPool pool, long bytes, IntFunction<ServiceInstance> instances) {
    SnapshotBuilder catalog = new SnapshotBuilder();
    LogReplica log = new LogReplica(NODE.name(), new LogId(1, 1), pool);
    long before = usedBytes();

    long charged = 0;
    while (charged < bytes) {
      Bytes body = RecordCodec.encode(instances.apply(log.size()));
      long version = log.size() + 1L;
      List<CatalogRecord> record = List.of(new CatalogRecord("i" + version, version, body, null));
      log.merge(new LogBlock(log.owner(), log.logId(), 0, version - 1, version, false, record));
      charged = log.heapBytes() - (pool == null ? 0 : pool.savedBytes());
    }
    log.instances().forEach(instance -> catalog.put(ServiceEntry.of(instance, NODE)));
    catalog.snapshot();

    double measured = usedBytes() - before;
    assertThat(measured / charged).isBetween(0.5, 1.1);
    // This assertion also keeps the catalog reachable during the measurement.
    assertThat(catalog.snapshot().services()).isNotEmpty();
    return charged / log.size();
  }

  private static InstanceBuilder service() {
    return InstanceBuilder.of("web").port(0);
  }

  /**
   * Returns the heap usage after four GCs, because the serial collector only reclaims all garbage
   * on every fourth collection.
   */
  private static long usedBytes() {
    for (int i = 0; i < 4; i++) {
      System.gc();
    }
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
