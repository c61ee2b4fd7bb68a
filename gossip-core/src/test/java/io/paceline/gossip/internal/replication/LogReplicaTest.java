package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.testing.Promise;
import io.paceline.testing.RandomSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LogReplicaTest {
  private static final LogId LOG_ID = new LogId(1, 42);

  private final LogReplica owner = new LogReplica("n1", LOG_ID);
  private final LogReplica replica = new LogReplica("n1", LOG_ID);

  @Test
  void a_replica_that_applies_every_change_equals_the_owners_log() {
    put(owner, "a", 1);
    put(owner, "b", 2);
    owner.remove("a");
    replica.merge(owner.block(0, 3));
    assertThat(state(replica)).isEqualTo(state(owner));
    assertThat(replica.digestChecksum()).isEqualTo(owner.digestChecksum());
  }

  @Test
  void an_old_record_that_arrives_late_does_not_undo_a_removal() {
    put(owner, "a", 1);
    LogBlock late = owner.block(0, 1);
    owner.remove("a");
    replica.merge(owner.block(1, 2));
    replica.merge(late);
    assertThat(replica.instances()).isEmpty();
    assertThat(replica.upTo()).isEqualTo(2);
  }

  @Test
  void a_stale_record_is_ignored_after_its_tombstone_was_purged() {
    put(owner, "a", 1);
    LogBlock late = owner.block(0, 1);
    LogBlock lateWhole = owner.wholeBlock();
    owner.remove("a");
    replica.merge(owner.block(0, 2));
    owner.raiseFloor(2);
    replica.merge(owner.block(2, 2));
    assertThat(replica.size()).as("the tombstone is forgotten").isZero();
    replica.merge(late);
    replica.merge(lateWhole);
    assertThat(replica.instances()).isEmpty();
  }

  @Test
  @Promise("R2")
  void a_replica_behind_the_floor_ignores_partial_blocks_and_is_repaired_by_the_whole_log() {
    put(owner, "a", 1);
    put(owner, "b", 1);
    replica.merge(owner.block(0, 2));
    owner.remove("a");
    put(owner, "c", 1);
    owner.raiseFloor(3);
    replica.merge(owner.block(3, 4));
    assertThat(replica.isBehindFloor()).isTrue();
    assertThat(replica.upTo()).isEqualTo(2);
    assertThat(owner.blockAfter(LOG_ID, replica.upTo()).whole()).isTrue();
    replica.merge(owner.wholeBlock());
    assertThat(replica.isBehindFloor()).isFalse();
    assertThat(state(replica)).isEqualTo(state(owner));
    assertThat(replica.digestChecksum()).isEqualTo(owner.digestChecksum());
  }

  @Test
  void a_full_log_below_the_known_floor_resurrects_no_record() {
    put(owner, "a", 1);
    LogBlock late = owner.wholeBlock();
    owner.remove("a");
    put(owner, "b", 1);
    owner.raiseFloor(2);
    replica.merge(owner.block(2, 3));
    replica.merge(late);
    assertThat(replica.contains("a")).isFalse();
    assertThat(replica.isBehindFloor()).isTrue();
  }

  @Test
  void a_full_log_does_not_overwrite_newer_records() {
    put(owner, "a", 1);
    LogBlock whole = owner.wholeBlock();
    put(owner, "a", 2);
    put(owner, "b", 1);
    replica.merge(owner.block(1, 3));
    replica.merge(whole);
    assertThat(state(replica)).isEqualTo(state(owner));
    assertThat(replica.upTo()).isEqualTo(3);
  }

  @Test
  void a_replica_with_a_gap_is_incomplete() {
    put(owner, "a", 1);
    put(owner, "b", 1);
    replica.merge(owner.block(1, 2));
    assertThat(replica.upTo()).isZero();
    assertThat(replica.digestChecksum()).isNotEqualTo(owner.digestChecksum());
    replica.merge(owner.block(0, 1));
    assertThat(replica.digestChecksum()).isEqualTo(owner.digestChecksum());
  }

  @Test
  void a_later_generation_replaces_everything() {
    put(owner, "a", 1);
    replica.merge(owner.wholeBlock());
    LogReplica again = new LogReplica("n1", new LogId(2, 7));
    put(again, "b", 1);
    replica.restart(again.logId());
    replica.merge(again.wholeBlock());
    assertThat(state(replica)).isEqualTo(state(again));
    assertThat(replica.digestChecksum()).isEqualTo(again.digestChecksum());
  }

  @Test
  void a_version_reused_for_another_change_is_ignored() {
    put(owner, "a", 1);
    replica.merge(owner.block(0, 1));
    LogReplica forged = new LogReplica("n1", LOG_ID);
    put(forged, "b", 1);
    replica.merge(forged.block(0, 1));
    assertThat(state(replica)).isEqualTo(state(owner));
  }

  @Test
  @Promise("R1")
  void merging_is_commutative() {
    eachTriple((seed, a, b, c) -> assertThat(merged(a, b)).as(seed).isEqualTo(merged(b, a)));
  }

  @Test
  @Promise("R1")
  void merging_is_associative() {
    eachTriple(
        (seed, a, b, c) -> {
          LogBlock ab = holding(a, b).wholeBlock();
          LogBlock bc = holding(b, c).wholeBlock();
          assertThat(merged(ab, c)).as(seed).isEqualTo(merged(a, bc));
        });
  }

  @Test
  @Promise("R1")
  void merging_is_idempotent() {
    eachTriple(
        (seed, a, b, c) -> {
          assertThat(merged(a, a)).as(seed).isEqualTo(merged(a));
          assertThat(merged(a, b, c, b, a, c)).as(seed).isEqualTo(merged(a, b, c));
        });
  }

  private interface Property {
    void holds(String seed, LogBlock a, LogBlock b, LogBlock c);
  }

  private static void eachTriple(Property property) {
    long seed = RandomSeed.next();
    Random random = new Random(seed);
    for (int round = 0; round < 300; round++) {
      List<LogBlock> history = randomHistory(random);
      property.holds(
          "seed %s, round %s".formatted(seed, round),
          history.get(random.nextInt(history.size())),
          history.get(random.nextInt(history.size())),
          history.get(random.nextInt(history.size())));
    }
  }

  @Test
  void changes_in_any_order_and_any_number_of_times_give_the_owners_state() {
    long seed = RandomSeed.next();
    Random random = new Random(seed);
    for (int round = 0; round < 200; round++) {
      LogReplica source = new LogReplica("n1", LOG_ID);
      List<LogBlock> parts = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        long before = source.upTo();
        randomChange(random, source);
        parts.add(source.block(before, source.upTo()));
      }
      parts.addAll(parts.subList(0, 20));
      parts.add(source.block(random.nextInt(20), 30));
      Collections.shuffle(parts, random);
      LogReplica copy = new LogReplica("n1", LOG_ID);
      parts.forEach(copy::merge);
      assertThat(state(copy)).as("seed %s", seed).isEqualTo(state(source));
      assertThat(copy.digestChecksum()).as("seed %s", seed).isEqualTo(source.digestChecksum());
      assertThat(copy.bytes()).as("seed %s", seed).isEqualTo(source.bytes());
      assertThat(copy.services()).as("seed %s", seed).isEqualTo(source.instances().size());
    }
  }

  @Test
  @Promise("R2")
  void no_delivery_order_resurrects_a_removed_record() {
    long seed = RandomSeed.next();
    Random random = new Random(seed);
    for (int round = 0; round < 300; round++) {
      LogReplica source = new LogReplica("n1", LOG_ID);
      List<LogBlock> everything = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        randomChange(random, source);
        if (random.nextInt(8) == 0) {
          source.raiseFloor(random.nextLong(source.upTo() + 1));
        }
        everything.add(source.wholeBlock());
        everything.add(source.block(random.nextLong(source.upTo() + 1), source.upTo()));
      }
      Collections.shuffle(everything, random);
      LogReplica copy = new LogReplica("n1", LOG_ID);
      everything.forEach(copy::merge);
      copy.merge(source.wholeBlock());
      Collections.shuffle(everything, random);
      everything.forEach(copy::merge);
      assertThat(state(copy)).as("seed %s, round %s", seed, round).isEqualTo(state(source));
      assertThat(copy.digestChecksum())
          .as("seed %s, round %s", seed, round)
          .isEqualTo(source.digestChecksum());
    }
  }

  /** Returns successive snapshots of one log, with tombstones purged at random. */
  private static List<LogBlock> randomHistory(Random random) {
    LogReplica log = new LogReplica("n1", LOG_ID);
    List<LogBlock> history = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      randomChange(random, log);
      if (random.nextInt(5) == 0) {
        log.raiseFloor(random.nextLong(log.upTo() + 1));
      }
      history.add(log.wholeBlock());
    }
    return history;
  }

  private static void randomChange(Random random, LogReplica log) {
    String id = "s" + random.nextInt(6);
    if (log.contains(id) && random.nextInt(3) == 0) {
      log.remove(id);
    } else {
      put(log, id, random.nextInt(1_000));
    }
  }

  private static LogReplica holding(LogBlock... blocks) {
    LogReplica log = new LogReplica("n1", LOG_ID);
    for (LogBlock block : blocks) {
      log.merge(block);
    }
    return log;
  }

  private static String merged(LogBlock... blocks) {
    LogReplica log = holding(blocks);
    return log.upTo() + " " + log.floor() + " " + state(log);
  }

  /** Returns the log state that all replicas must agree on. */
  private static Map<String, String> state(LogReplica log) {
    Map<String, String> state = new TreeMap<>();
    for (CatalogRecord record : log.records()) {
      state.put(record.id(), record.version() + (record.isTombstone() ? " gone" : " there"));
    }
    return state;
  }

  private static void put(LogReplica log, String id, int port) {
    ServiceInstance instance = InstanceBuilder.of("web").node("n1").id(id).port(port).build();
    Bytes body = RecordCodec.encode(instance);
    log.put(id, body, instance);
  }
}
