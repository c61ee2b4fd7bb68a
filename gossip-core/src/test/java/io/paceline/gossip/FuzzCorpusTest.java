package io.paceline.gossip;

import io.paceline.gossip.internal.replication.CatalogFuzz;
import io.paceline.gossip.internal.wire.LzwFuzz;
import io.paceline.gossip.internal.wire.MsgpackFuzz;
import io.paceline.gossip.internal.wire.PacketFuzz;
import io.paceline.gossip.internal.wire.SerfFuzz;
import io.paceline.gossip.internal.wire.StreamFuzz;
import io.paceline.testing.FuzzRules;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;

/**
 * Replays each fuzz target's corpus, which consists of inputs derived from the test vectors and
 * inputs that once exposed a bug. See docs/testing.md for how to find more.
 */
final class FuzzCorpusTest {
  @TestFactory
  Stream<DynamicNode> every_input_is_read_or_refused() throws IOException {
    return Stream.of(
        FuzzRules.replay("PacketFuzz", PacketFuzz::fuzzerTestOneInput),
        FuzzRules.replay("StreamFuzz", StreamFuzz::fuzzerTestOneInput),
        FuzzRules.replay("MsgpackFuzz", MsgpackFuzz::fuzzerTestOneInput),
        FuzzRules.replay("LzwFuzz", LzwFuzz::fuzzerTestOneInput),
        FuzzRules.replay("SerfFuzz", SerfFuzz::fuzzerTestOneInput),
        FuzzRules.replay("CatalogFuzz", CatalogFuzz::fuzzerTestOneInput));
  }
}
