package io.paceline.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.MembershipListener;
import io.paceline.gossip.internal.embedded.DefaultGossipNode;
import io.paceline.gossip.internal.embedded.GossipConfig;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.testing.Ports;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a name conflict between two nodes on real sockets. */
class NameLossTest {

  private record Losses(Queue<InetSocketAddress> winners) implements MembershipListener {
    @Override
    public void onMembership(MembershipEvent event) {}

    @Override
    public void onNameLost(InetSocketAddress winner) {
      winners.add(winner);
    }
  }

  /**
   * Returns the config for a node named "twin". If two such nodes start within a second of each
   * other, the one with the lower address keeps the name.
   */
  private static GossipConfig.Builder twin(int port) {
    return GossipConfig.local("twin").leaveTimeout(Duration.ZERO).bind("127.0.0.1", port);
  }

  @Test
  @Promise("G9")
  void a_node_that_lost_its_name_notifies_listeners_and_rejects_registrations() throws IOException {
    int[] ports = IntStream.generate(Ports::free).limit(2).sorted().toArray();
    try (GossipNode first = DefaultGossipNode.start(twin(ports[0]).build())) {
      InetSocketAddress winner = first.address();
      try (GossipNode second =
          DefaultGossipNode.start(twin(ports[1]).join(PeerAddress.of(winner).toString()).build())) {
        Losses losses = new Losses(new ConcurrentLinkedQueue<>());
        second.listen(losses, Runnable::run);
        await().until(() -> !losses.winners().isEmpty());
        assertThat(losses.winners()).containsExactly(winner);
        assertThat(second.nameConflictWinner()).contains(winner);
        ServiceInstance web = ServiceInstance.builder("web").port(80).build();
        assertThatThrownBy(() -> second.registry().register(web).join())
            .hasRootCauseInstanceOf(IllegalStateException.class)
            .hasMessageContaining(
                "the name \"twin\" belongs to the process at " + PeerAddress.of(winner));
        Losses late = new Losses(new ConcurrentLinkedQueue<>());
        second.listen(late, Runnable::run);
        await().until(() -> !late.winners().isEmpty());
      }
      assertThat(first.nameConflictWinner()).isEmpty();
    }
  }
}
