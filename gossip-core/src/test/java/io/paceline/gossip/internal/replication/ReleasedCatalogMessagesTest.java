package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.gossip.internal.replication.CatalogMessage.Ack;
import io.paceline.gossip.internal.replication.CatalogMessage.AckRequest;
import io.paceline.gossip.internal.replication.CatalogMessage.Blocks;
import io.paceline.gossip.internal.replication.CatalogMessage.Completeness;
import io.paceline.gossip.internal.replication.CatalogMessage.Digest;
import io.paceline.gossip.internal.replication.CatalogMessage.Fetch;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.replication.CatalogMessage.Request;
import io.paceline.gossip.internal.replication.CatalogMessage.Summary;
import io.paceline.gossip.internal.replication.CatalogMessage.Truncated;
import io.paceline.testing.fakes.ReleasedData;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks the catalog messages in {@link ReleasedData}. */
class ReleasedCatalogMessagesTest {
  private static final LogId LOG_ID = new LogId(3, 0x0102030405060708L);

  @Test
  void decodes_the_records_of_every_release() throws Exception {
    ServiceInstance plain = InstanceBuilder.of("db").id("w1").node("n1").port(5432).build();
    NodeEntry external =
        NodeEntry.builder("rds", "10.0.0.7", "east")
            .id("40e4a748-2192-161a-0510-9bf59fe950b5")
            .meta(Map.of("rack", "7"))
            .taggedAddresses(Map.of("wan", "192.0.2.7"))
            .build();
    ReleasedData.assertDecodes(
        "records",
        List.of(plain, ReleasedData.INSTANCE, plain.toBuilder().externalNode(external).build()),
        RecordCodec::encode,
        body -> RecordCodec.decode("n1", "w1", body));
  }

  /**
   * The samples use real computed hashes, because members running different releases must agree on
   * them.
   */
  @Test
  void decodes_the_messages_of_every_release() throws Exception {
    LogReplica log = new LogReplica("n1", LOG_ID);
    for (String id : List.of("w0", "w1")) {
      ServiceInstance web = InstanceBuilder.of("web").id(id).node("n1").port(80).build();
      log.put(id, RecordCodec.encode(web), web);
    }
    log.remove("w0");
    List<LogState> states = List.of(LogState.of(log), new LogState("n3", LOG_ID, 70_000, 12, -7));
    List<Long> checksums =
        LongStream.range(0, HashRange.PARTS).mapToObj(i -> i * log.digestChecksum()).toList();
    List<CatalogMessage> samples =
        List.of(
            new Digest("n2", HashRange.ALL.part(7), checksums, true),
            new Summary("n2", List.of(HashRange.ALL), states, Completeness.COMPLETE),
            new Summary("n2", List.of(), states, Completeness.PARTIAL),
            new Summary("n2", List.of(), List.of()),
            new Request("n2", states),
            new Blocks(List.of(log.wholeBlock()), false),
            new Blocks(List.of(log.block(1, 3)), true),
            new AckRequest("n1", List.of(LogState.of(log))),
            new Ack("n2", List.of(LogState.of(log))),
            new Truncated("n2", states),
            new Fetch("n2", states));
    assertThat(samples)
        .<Class<?>>extracting(Object::getClass)
        .contains(CatalogMessage.class.getPermittedSubclasses());
    ReleasedData.assertDecodes(
        "catalog", samples, CatalogCodec::encode, DecodedMessages::withRecords);
  }
}
