package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.ConflictResponse;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.message.SerfMessage.QueryResponse;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.wire.ConflictResponses;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests responses to a serf agent's name conflict query. */
class ConflictQueryTest {
  private final TestSerf a = new TestSerf().knows("b", "c", "d", "e");

  private Optional<ConflictResponse> askedAbout(String name) {
    a.receive(
        new QueryMessage(
            9,
            1,
            TestSerf.B,
            "b",
            List.of(),
            0,
            0,
            1_000_000_000,
            "_serf_conflict",
            Bytes.utf8(name)));
    QueryResponse response = (QueryResponse) a.sentTo(TestSerf.B).get(0);
    try {
      return ConflictResponses.decode(response.payload());
    } catch (WireFormatException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void a_member_responds_with_its_address_for_the_name() {
    Bytes meta = SerfCodec.encodeTags(Map.of("role", "web"));
    a.swim.update(0, "c", meta, SwimState.ALIVE);
    assertThat(askedAbout("c"))
        .contains(new ConflictResponse("c", TestSerf.C, Map.of("role", "web"), 1, Versions.SERF));
  }

  @Test
  void a_failed_member_is_shown_as_failed() {
    a.swim.down(0, "c", SwimState.DEAD);
    assertThat(askedAbout("c").orElseThrow().status()).isEqualTo(4);
  }

  @Test
  void an_unknown_name_gets_an_empty_response() {
    assertThat(askedAbout("x")).isEmpty();
  }

  @Test
  void the_member_that_has_the_name_does_not_answer() {
    a.receive(
        new QueryMessage(
            9,
            1,
            TestSerf.B,
            "b",
            List.of(),
            0,
            0,
            1_000_000_000,
            "_serf_conflict",
            Bytes.utf8("a")));
    assertThat(a.swim.sent).isEmpty();
  }
}
