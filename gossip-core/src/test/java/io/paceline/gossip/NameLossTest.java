package io.paceline.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Ports;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a name conflict between two nodes on real sockets. */
class NameLossTest {

  /**
   * Returns the config for a node named "twin". If two such nodes start within a second of each
   * other, the one with the lower address keeps the name.
   */
  private static GossipConfig.Builder twin(int port) {
    return GossipConfig.local("twin").leaveTimeout(Duration.ZERO).bind("127.0.0.1", port);
  }

  @Test
  @Promise("G9")
  void a_node_that_lost_its_name_reports_the_winner_and_rejects_registrations_and_lookups()
      throws IOException {
    int[] ports = IntStream.generate(Ports::free).limit(2).sorted().toArray();
    try (GossipNode first = DefaultGossipNode.start(twin(ports[0]).build())) {
      InetSocketAddress winner = first.address();
      try (GossipNode second =
          DefaultGossipNode.start(twin(ports[1]).join(PeerAddress.of(winner).toString()).build())) {
        assertThat(second.nameLost()).succeedsWithin(LoopbackNodes.TIMEOUT).isEqualTo(winner);
        ServiceInstance web = ServiceInstance.builder("web").port(80).build();
        assertThatThrownBy(() -> second.registry().registerAsync(web).join())
            .hasRootCauseInstanceOf(IllegalStateException.class)
            .hasMessageContaining(
                "the name \"twin\" belongs to the process at " + PeerAddress.of(winner));
        assertThatThrownBy(() -> second.catalog().lookup("web"))
            .hasMessage("the name \"twin\" belongs to the process at " + PeerAddress.of(winner));
      }
      assertThat(first.nameLost()).isNotDone();
    }
  }
}
