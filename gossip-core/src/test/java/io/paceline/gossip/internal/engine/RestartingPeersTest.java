package io.paceline.gossip.internal.engine;

import static io.paceline.gossip.cluster.MemberStatus.ALIVE;
import static io.paceline.gossip.cluster.MemberStatus.FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.gossip.internal.replication.CatalogTags;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestartingPeersTest {
  private final EngineNet net = new EngineNet();
  private final EngineNet.Node a = net.start("a");
  private final EngineNet.Node b = net.start("b", "a");
  private final EngineNet.Node c = net.start("c", "a");

  @BeforeEach
  void awaitCluster() {
    net.until(() -> List.of(a, b, c).stream().allMatch(n -> n.engine.members().size() == 3), 5);
  }

  @ParameterizedTest
  @CsvSource({"30, 30", "999999999, 60"})
  @Promise("S4")
  void member_is_suspected_only_after_its_grace_period_of_a_minute_at_most(String tag, int grace) {
    stopWith(tag);

    net.run(grace - 2);
    assertThat(a.engine.suspicionHistory("c")).isEmpty();
    assertThat(b.engine.suspicionHistory("c")).isEmpty();
    net.until(() -> a.sees("c") == FAILED && b.sees("c") == FAILED, 12);
  }

  @ParameterizedTest
  @ValueSource(strings = {"c", "another-host"})
  @Promise("S4")
  void return_of_the_member_ends_its_grace_period(String host) {
    stopWith("60");
    net.run(15);
    EngineNet.Node restarted = net.startAt(host, "c", "a");
    net.run(8);
    assertThat(a.sees("c")).isEqualTo(ALIVE);
    assertThat(a.engine.suspicionHistory("c")).isEmpty();

    net.crash(restarted);
    net.until(() -> a.sees("c") == FAILED && b.sees("c") == FAILED, 12);
  }

  @Test
  void drain_does_not_wait_for_a_restarting_member() {
    stopWith("30");
    a.command(new Command.Register(InstanceBuilder.of("web").node("a").port(80).build()));
    a.command(new Command.AwaitAcks(1));
    net.until(() -> b.emitted.contains(new EngineEvent.DeliveryAwaited()), 2);
    b.command(new Command.Delivered());

    net.run(1);
    assertThat(a.emitted)
        .contains(new EngineEvent.Acknowledged(1, Acknowledgements.of(1, List.of())));
  }

  @Test
  void invalid_announcement_is_ignored() {
    stopWith("-1");
    net.until(() -> a.sees("c") == FAILED, 12);
  }

  private void stopWith(String grace) {
    c.command(new Command.SetTags(Map.of(CatalogTags.RESTART, grace)));
    net.run(1);
    net.crash(c);
  }
}
