package io.paceline.http.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.GossipNode;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.http.internal.TestAgent;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

@SuppressWarnings("AddressSelection") // the address is an IP literal
class AgentJoinTest {
  @Test
  @Interop
  void a_seed_without_a_port_is_also_tried_at_the_agents_own() throws IOException {
    try (TestAgent agent = new TestAgent("a");
        GossipNode peer =
            DefaultGossipNode.start(
                GossipConfig.lan("b")
                    .bind(new InetSocketAddress("127.0.0.2", agent.node.address().getPort()))
                    .build())) {
      assertThat(agent.send("PUT", "/v1/agent/join/127.0.0.2", "").join().status()).isEqualTo(200);
      assertThat(agent.node.member(peer.name())).isPresent();
    }
  }
}
