package io.paceline.gossip;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.serf.SerfConfig;
import io.paceline.gossip.swim.SwimConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GossipTuningTest {
  @Test
  void each_setting_reaches_the_engine() {
    GossipTuning tuning =
        GossipTuning.lan()
            .probe(ofSeconds(10), ofSeconds(9))
            .indirectChecks(11)
            .tcpFallback(false)
            .healthMultiplierMax(12)
            .suspicionMultiplier(13)
            .suspicionTimeoutMaxMultiplier(14)
            .gossipInterval(ofSeconds(15))
            .gossipNodes(16)
            .gossipToTheDeadTime(ofSeconds(17))
            .retransmitMultiplier(18)
            .pushPullInterval(ofSeconds(19))
            .streamTimeout(ofSeconds(20))
            .membersMax(21)
            .build();
    GossipConfig config = GossipConfig.lan("a").tuning(tuning.toBuilder().build()).build();

    assertThat(config.engine(PeerAddress.of(config.bind()), false, Map.of()).build().swim())
        .isEqualTo(
            new SwimConfig(
                new SwimConfig.Probe(ofSeconds(10), ofSeconds(9), 11, false, 12),
                new SwimConfig.Suspicion(13, 14),
                new SwimConfig.Gossip(ofSeconds(15), 16, ofSeconds(17), 18),
                new SwimConfig.PushPull(ofSeconds(19), ofSeconds(20)),
                new SwimConfig.Admission(21),
                SwimConfig.lan().mechanisms()));
  }

  @Test
  void the_serf_layer_has_the_same_limit_on_members() {
    GossipTuning tuning = GossipTuning.lan().membersMax(30_000).build();
    assertThat(SerfConfig.of(tuning.swim()).memory().membersMax()).isEqualTo(30_000);
  }

  @Test
  void reconnect_timeout_applies_to_members_that_failed_and_to_those_that_left() {
    GossipTuning tuning = GossipTuning.lan().reconnectTimeout(ofSeconds(90)).build();
    SerfConfig.Memory memory = GossipConfig.lan("a").tuning(tuning).build().serf().memory();
    assertThat(memory.reconnectTimeout()).hasSeconds(90);
    assertThat(memory.tombstoneTimeout()).hasSeconds(90);
  }

  @Test
  void reconnect_interval_is_that_of_serf_unless_it_is_set() {
    GossipTuning tuning = GossipTuning.lan().reconnectInterval(ofSeconds(2)).build();
    GossipConfig.Builder config = GossipConfig.lan("a");
    assertThat(config.build().serf().memory().reconnectInterval()).hasSeconds(30);
    assertThat(config.tuning(tuning).build().serf().memory().reconnectInterval()).hasSeconds(2);
  }

  @Test
  void local_preset_allows_a_join_as_much_time_as_the_lan_preset() {
    assertThat(GossipTuning.local().build().streamTimeout())
        .isEqualTo(GossipTuning.lan().build().streamTimeout());
  }
}
