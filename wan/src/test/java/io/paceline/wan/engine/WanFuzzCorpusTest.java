package io.paceline.wan.engine;

import io.paceline.testing.FuzzRules;
import java.io.IOException;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;

/** Replays the {@link WanFuzz} corpus. */
final class WanFuzzCorpusTest {
  @TestFactory
  DynamicNode every_input_is_read_or_refused() throws IOException {
    return FuzzRules.replay("WanFuzz", WanFuzz::fuzzerTestOneInput);
  }
}
