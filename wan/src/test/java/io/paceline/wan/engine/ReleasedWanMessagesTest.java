package io.paceline.wan.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Suspicion;
import io.paceline.testing.fakes.ReleasedData;
import io.paceline.wan.engine.TopicName.Purpose;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.Heartbeat;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.OriginState;
import io.paceline.wan.engine.WanMessage.PoolId;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import io.paceline.wan.engine.WanMessage.Refusal;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unavailable;
import io.paceline.wan.engine.WanMessage.Unsubscribe;
import io.paceline.wan.engine.WanMessage.Update;
import io.paceline.wan.engine.WanMessage.Withdrawal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Verifies that gateways can still read the messages and stored state of every release in {@link
 * ReleasedData}.
 */
class ReleasedWanMessagesTest {
  private static final TopicName WEB = GatewayFixture.topic("west", "web", "east");
  private static final Gateway GATEWAY =
      new Gateway(-5, "n1", HostAndPort.parse("192.0.2.1", 8302));
  private static final PoolInfo POOL = new PoolInfo(77, 12, List.of(GATEWAY), true);

  private static final Route ROUTE =
      new Route(List.of(new Hop(-5, "west")), 2_000, OriginState.STALE, 3_000, POOL);

  @Test
  void decodes_the_messages_of_every_release() throws Exception {
    List<WanMessage> samples =
        List.of(
            new Hello("n1", 42, true, ROUTE, new FailoverPolicy(60_000_000_000L, List.of("east"))),
            new Refusal("a reason"),
            new Heartbeat(true, 1_000, 2_000),
            ROUTE,
            new Withdrawal("west", OptionalLong.of(4_000), POOL),
            new Subscribe(WEB, 7, true, -9),
            new Unsubscribe(WEB),
            new Update(
                WEB,
                7,
                true,
                false,
                true,
                OptionalLong.of(5_000),
                Map.of("n1\nw1", Bytes.utf8("entry")),
                List.of("n1\nw2")),
            new PoolId(77),
            new Unsubscribe(TopicName.directory("west", "east")),
            new Unavailable(
                new TopicName("west", Optional.of("web"), "east", Purpose.SCAN),
                7,
                Unavailable.Reason.LIMIT));
    assertThat(WanMessage.class.getPermittedSubclasses())
        .allMatch(type -> samples.stream().anyMatch(type::isInstance));
    ReleasedData.assertDecodes("wan", samples, WanCodec::encode, WanCodec::decode);
  }

  @Test
  void decodes_the_entries_of_every_release() throws Exception {
    NodeEntry node =
        NodeEntry.builder("n1", "10.0.0.1", "west")
            .meta(Map.of("rack", "7"))
            .taggedAddresses(Map.of("wan", "192.0.2.1"))
            .build();
    ReleasedData.assertDecodes(
        "wan-entries",
        List.of(ServiceEntry.of(ReleasedData.INSTANCE, node, Suspicion.SUSPECTED)),
        EntryCodec::encode,
        value -> EntryCodec.decode(WEB, "n1\nw1", value));
  }

  @Test
  void restores_the_datacenters_that_every_release_stored() throws IOException {
    WanMemory sample =
        new WanMemory(
            77,
            Map.of("west", POOL),
            Map.of("west", Copy.EMPTY.with(EntryCodec.service("Web", List.of("v1")))));
    for (Path file :
        ReleasedData.ofEachRelease("wan-memory.txt", path -> Files.write(path, sample.lines()))) {
      WanMemory restored = WanMemory.restore(Files.readAllLines(file), 0, new Random(0));
      assertThat(restored.hasContentOf(sample)).as("%s", file).isTrue();
    }
  }
}
