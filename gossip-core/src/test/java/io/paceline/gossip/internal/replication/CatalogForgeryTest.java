package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.gossip.internal.replication.CatalogMessage.Blocks;
import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import io.paceline.testing.Promise;
import io.paceline.testing.RandomSeed;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests recovery after one member receives a forged block that claims to come from n1. The member
 * does not rebroadcast the block.
 */
class CatalogForgeryTest {
  private static final Duration HEALING = Duration.ofMinutes(1);
  private static final long FAR_VERSION = 1L << 40;

  private final long seed = RandomSeed.next();
  private final VirtualCatalogs cluster = new VirtualCatalogs(seed);
  private LogId logId;

  @BeforeEach
  void start() {
    cluster.startMany(12);
    cluster.node("n1").register("web", "w1");
    cluster.runFor(Duration.ofSeconds(10));
    logId = new LogId(1, cluster.node("n1").bootId);
  }

  private static CatalogRecord record(String id, long version) {
    ServiceInstance forged = InstanceBuilder.of("web").id(id).node("n1").port(666).build();
    return new CatalogRecord(id, version, RecordCodec.encode(forged), null);
  }

  private void forge(LogBlock block) {
    cluster.inject(
        cluster.node("n2"), null, CatalogCodec.encode(new Blocks(List.of(block), false)));
  }

  private void assertHeals(String... truth) {
    cluster.runFor(HEALING);
    for (Node node : cluster.running()) {
      assertThat(node.visible()).as("seed %s", seed).containsExactly(truth);
      assertThat(node.catalog.snapshot().freshness().isCurrent()).as("seed %s", seed).isTrue();
      assertThat(node.catalog.snapshot().service("web").freshness().isCurrent())
          .as("seed %s", seed)
          .isTrue();
    }
  }

  @Test
  @Promise("G10")
  void a_record_beyond_a_gap_is_refuted() {
    forge(
        new LogBlock(
            "n1",
            logId,
            0,
            FAR_VERSION - 1,
            FAR_VERSION,
            false,
            List.of(record("w1", FAR_VERSION))));
    assertThat(cluster.node("n2").visible()).containsExactly("web/n1/w1:666");

    assertHeals("web/n1/w1:80");
  }

  @Test
  void a_record_under_the_owners_next_version_is_refuted() {
    forge(new LogBlock("n1", logId, 0, 1, 2, false, List.of(record("w2", 2))));
    cluster.node("n1").register("web", "w2");

    assertHeals("web/n1/w1:80", "web/n1/w2:80");
  }

  @Test
  void a_floor_that_would_block_all_changes_is_refuted() {
    forge(new LogBlock("n1", logId, FAR_VERSION, 0, 0, false, List.of()));
    cluster.node("n1").register("web", "w2");

    assertHeals("web/n1/w1:80", "web/n1/w2:80");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 50, CatalogLimits.NUMBER})
  void a_log_of_a_member_without_services_is_refuted(long epoch) {
    forge(new LogBlock("n3", new LogId(epoch, 7), 0, 0, 1, true, List.of(record("w3", 1))));
    assertThat(cluster.node("n2").visible()).contains("web/n3/w3:666");

    assertHeals("web/n1/w1:80");
    assertThat(cluster.node("n3").epochs).allMatch(chosen -> chosen < 100);
  }

  @Test
  @Promise("G10")
  void an_epoch_that_forged_blocks_raise_step_by_step_is_reset_by_the_owner() {
    for (int step = 1; step <= 5; step++) {
      forge(
          new LogBlock(
              "n1",
              new LogId(step * CatalogLimits.EPOCH_STEP, 7),
              0,
              0,
              1,
              true,
              List.of(record("w1", 1))));
    }
    assertThat(cluster.node("n2").visible()).containsExactly("web/n1/w1:666");

    assertHeals("web/n1/w1:80");
  }

  @Test
  void a_log_beyond_the_limits_does_not_leave_the_catalog_stale() {
    int count = VirtualCatalogs.CONFIG.maxOwnerRecords() + CatalogLimits.TOMBSTONES + 1;
    List<CatalogRecord> records =
        LongStream.rangeClosed(1, count)
            .mapToObj(i -> CatalogRecord.tombstone("t" + i, i))
            .toList();
    forge(new LogBlock("n1", new LogId(9, 7), 0, 0, count, true, records));
    assertThat(cluster.node("n2").catalog.snapshot().service("web").freshness().isCurrent())
        .isFalse();

    assertHeals("web/n1/w1:80");
  }
}
