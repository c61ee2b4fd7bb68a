package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.replication.CatalogMessage.Blocks;
import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import io.paceline.gossip.internal.wire.MsgpackWriter;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.testing.Randomized;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tests a cluster that mixes this version with a simulated future one. The future version uses
 * every extension that docs/specification.md allows: a new version tag, unknown fields in messages
 * and records, and new message kinds for peers that support them.
 */
class MixedVersionsTest {
  private static final int LATER = CatalogFormat.VERSION + 1;
  private static final int MEMBERS = 5;
  private static final int SERVICES = 20;
  private static final Duration BOUND = Duration.ofSeconds(20);

  /** An encoded map entry with the unknown key "new" and a nested value. */
  private static final Bytes UNKNOWN_FIELD =
      new MsgpackWriter()
          .string("new")
          .arrayHeader(2)
          .mapHeader(1)
          .string("x")
          .nil()
          .uint64(7)
          .toBytes();

  @Randomized(rounds = 2, budgetSeconds = 2)
  void members_are_upgraded_and_rolled_back_one_by_one_and_no_record_is_lost(long seed) {
    VirtualCatalogs cluster = new VirtualCatalogs(seed);
    cluster.loss = 0.1;
    cluster.startMany(MEMBERS);
    cluster.running().forEach(MixedVersionsTest::registerAll);
    awaitAll(cluster);
    for (int version : List.of(LATER, CatalogFormat.VERSION)) {
      for (int i = 1; i <= MEMBERS; i++) {
        roll(cluster, "n" + i, version, i % 2 == 0);
      }
    }
    cluster.running().forEach(node -> assertThat(count(node, CatalogCounter.MALFORMED)).isZero());
  }

  @Randomized(rounds = 2, budgetSeconds = 2)
  void members_of_two_versions_stay_in_sync(long seed) {
    VirtualCatalogs cluster = new VirtualCatalogs(seed);
    cluster.loss = 0.2;
    for (int i = 1; i <= MEMBERS; i++) {
      Node node = cluster.start("n" + i, 0);
      useVersion(cluster, node, i % 2 == 0 ? LATER : CatalogFormat.VERSION);
    }
    cluster.running().forEach(cluster::announce);
    for (int step = 0; step < 100; step++) {
      Node owner = cluster.node("n" + (1 + cluster.random.nextInt(MEMBERS)));
      String id = "w" + cluster.random.nextInt(SERVICES);
      if (!owner.deregister(id)) {
        owner.register("web", id);
      }
      cluster.runFor(Duration.ofMillis(cluster.random.nextInt(100)));
    }
    cluster.loss = 0;
    int owned = cluster.running().stream().mapToInt(n -> n.registrations().size()).sum();
    cluster.runUntil(c -> c.allShowTheSame() && c.running().get(0).showing() == owned, BOUND);
    assertThat(owned).isPositive();
  }

  /**
   * Restarts a member with the given version and asserts that its peers keep listing all other
   * members' services throughout.
   */
  private static void roll(VirtualCatalogs cluster, String name, int version, boolean dataKept) {
    Node old = cluster.node(name);
    List<Node> others = cluster.others(node -> node != old);
    cluster.kill(old);
    cluster.notifyDown(name);
    long epoch = dataKept ? old.epochs.get(old.epochs.size() - 1) : 0;
    Node renewed = cluster.start(name, epoch);
    useVersion(cluster, renewed, version);
    cluster.announce(renewed);
    registerAll(renewed);
    TreeSet<String> theirs = new TreeSet<>();
    others.forEach(other -> theirs.addAll(servicesOf(other)));
    cluster.runUntil(
        c -> {
          others.forEach(n -> assertThat(missingAt(n, theirs)).as("seed %s", c.seed).isEmpty());
          return c.running().stream().allMatch(MixedVersionsTest::showsEverything);
        },
        BOUND);
    assertThat(cluster.allShowTheSame()).isTrue();
  }

  /** Replaces AssertJ's {@code containsAll}, which is quadratic and too slow for every step. */
  private static Set<String> missingAt(Node node, Set<String> expected) {
    Set<String> missing = new HashSet<>(expected);
    node.visible().forEach(missing::remove);
    return missing;
  }

  private static void awaitAll(VirtualCatalogs cluster) {
    cluster.runUntil(c -> c.running().stream().allMatch(MixedVersionsTest::showsEverything), BOUND);
  }

  private static boolean showsEverything(Node node) {
    return node.showing() == MEMBERS * SERVICES;
  }

  private static void registerAll(Node node) {
    for (int i = 0; i < SERVICES; i++) {
      node.register("web", "w" + i);
    }
  }

  private static List<String> servicesOf(Node node) {
    return node.visible().stream()
        .filter(visible -> visible.contains("/" + node.name + "/"))
        .toList();
  }

  // ---- simulated future version ----

  private static void useVersion(VirtualCatalogs cluster, Node node, int version) {
    node.protocol = version;
    if (version == LATER) {
      node.dialect = body -> later(cluster, node, body);
    }
  }

  private static Bytes later(VirtualCatalogs cluster, Node from, Bytes body) {
    for (Node to : cluster.others(n -> n != from && n.protocol == LATER)) {
      cluster.inject(
          to,
          from.address,
          new MsgpackWriter().rawByte(0xC0).rawByte(LATER).rawByte(9).mapHeader(0).toBytes());
      assertThat(count(to, CatalogCounter.UNKNOWN_KIND)).isPositive();
    }
    return withUnknownField(withUnknownFieldsInOwnRecords(from, body), 3);
  }

  private static Bytes withUnknownFieldsInOwnRecords(Node from, Bytes body) {
    if (!(decoded(body) instanceof Blocks blocks)) {
      return body;
    }
    List<LogBlock> marked = new ArrayList<>();
    for (LogBlock block : blocks.blocks()) {
      marked.add(block.owner().equals(from.name) ? marked(block) : block);
    }
    return CatalogCodec.encode(new Blocks(marked, blocks.broadcast()));
  }

  private static LogBlock marked(LogBlock block) {
    List<CatalogRecord> records = new ArrayList<>();
    for (CatalogRecord record : block.records()) {
      Bytes body = record.isTombstone() ? Bytes.EMPTY : withUnknownField(record.body(), 0);
      records.add(new CatalogRecord(record.id(), record.version(), body, record.instance()));
    }
    return new LogBlock(
        block.owner(),
        block.logId(),
        block.floor(),
        block.from(),
        block.to(),
        block.whole(),
        records);
  }

  private static CatalogMessage decoded(Bytes body) {
    try {
      return Objects.requireNonNull(CatalogCodec.decode(body));
    } catch (WireFormatException e) {
      throw new AssertionError(e);
    }
  }

  /** Adds an unknown entry to the small map that starts at the given offset. */
  private static Bytes withUnknownField(Bytes body, int at) {
    MsgpackWriter out = new MsgpackWriter();
    for (int i = 0; i < body.size(); i++) {
      out.rawByte(i == at ? body.at(i) + 1 : body.at(i));
    }
    return out.rawBytes(UNKNOWN_FIELD).toBytes();
  }

  private static long count(Node node, CatalogCounter counter) {
    return node.catalog.counters().count(counter);
  }
}
