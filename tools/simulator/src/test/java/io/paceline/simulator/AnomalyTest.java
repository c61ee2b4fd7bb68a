package io.paceline.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Nack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.WireOptions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnomalyTest {
  private final FakeWorld world = new FakeWorld(NetworkOptions.calm());
  private final VirtualNode a = world.up("a");
  private final VirtualNode b = world.up("b");
  private final List<Message> ping = List.of(new Ping(1, "a", "b", b.address()), new Nack(1));

  @Test
  void a_blocked_node_runs_its_overdue_timer_before_it_reads() {
    exchangeDuring(Anomaly.BLOCKED);
    assertThat(world.engine("b").inputs).doesNotContain("deadline");
    Anomaly.BLOCKED.end(b);
    assertThat(world.engine("b").inputs).endsWith("deadline", "NACK from " + a.address());
  }

  @Test
  void a_delayed_node_runs_its_timer_on_time() {
    exchangeDuring(Anomaly.DELAYED);
    assertThat(world.engine("b").inputs)
        .endsWith("deadline")
        .doesNotContain("NACK from " + a.address());
  }

  @Test
  void a_held_packet_is_sent_and_counted_when_the_anomaly_ends() {
    exchangeDuring(Anomaly.DELAYED);
    assertThat(world.engine("a").inputs).noneMatch(input -> input.contains("PING"));
    Traffic traffic = Traffic.of(world.simulation);
    Anomaly.DELAYED.end(b);
    world.simulation.run(Duration.ofSeconds(1));
    assertThat(world.engine("a").inputs).anyMatch(input -> input.contains("PING"));
    assertThat(traffic.packets()).isEqualTo(1);
    assertThat(traffic.bytes())
        .isEqualTo(
            new PacketCodec(WireOptions.plain().withCompress(false)).encode(ping, false).length);
  }

  private void exchangeDuring(Anomaly anomaly) {
    anomaly.begin(b);
    world.engine("b").deadline = b.localNanos() + Duration.ofSeconds(1).toNanos();
    world.act("b", out -> out.packet(a.address(), ping, false));
    world.act("a", out -> out.packet(b.address(), List.of(new Nack(1)), false));
    world.simulation.run(Duration.ofSeconds(5));
  }
}
