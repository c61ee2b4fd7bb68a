package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecordPoolTest {
  private final RecordPool pool = new RecordPool();

  /**
   * Returns a typical pod instance, with ten instances per service. Each instance has a unique
   * address and ten metadata entries, only one of which is unique.
   */
  static ServiceInstance pod(int number) {
    Map<String, String> meta = new LinkedHashMap<>();
    for (int key = 1; key < 10; key++) {
      meta.put("key-" + key, "value-" + number % (10 * key));
    }
    meta.put("pod", "checkout-service-7d9f8b6c5d-" + number);
    return InstanceBuilder.of("service-" + number / 10)
        .address("10.0." + number / 250 + "." + number % 250)
        .port(80)
        .tags("production", "http", "v2", "blue", "team-" + number % 30)
        .meta(meta)
        .putCheckReport(CheckReport.builder("up", HealthStatus.PASSING).type("http").build())
        .build();
  }

  private static CatalogRecord record(ServiceInstance instance) {
    return new CatalogRecord("id", 1, RecordCodec.encode(instance), null).decoded("owner");
  }

  @Test
  void a_record_without_its_body_is_passed_on_byte_for_byte() {
    CatalogRecord received = record(pod(1));

    CatalogRecord held = pool.acquire(received);

    assertThat(held.encoded()).isNull();
    assertThat(held.body()).isEqualTo(received.body());
    assertThat(held.instance()).isEqualTo(received.instance());
  }

  @Test
  void a_part_that_is_no_longer_shared_is_charged_in_full() {
    ServiceInstance instance = pod(1).toBuilder().zone("a").meta(Map.of("path", "/")).build();
    CatalogRecord first = pool.acquire(record(instance));
    long savedAlone = pool.savedBytes();
    pool.acquire(record(instance));
    assertThat(pool.savedBytes()).isGreaterThan(savedAlone + first.heapBytes() / 2);

    pool.release(first);

    assertThat(pool.savedBytes()).isEqualTo(savedAlone);
  }
}
