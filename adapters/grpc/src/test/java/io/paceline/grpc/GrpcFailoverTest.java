package io.paceline.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.paceline.Paceline;
import io.paceline.testkit.TestCluster;
import io.paceline.testkit.TestClusterExtension;
import io.paceline.testkit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests failover between real gRPC servers, each of which has its own gossip node. */
@Timeout(180)
@ExtendWith(TestClusterExtension.class)
class GrpcFailoverTest {
  private static final int CALLS = 20;

  private final List<Runnable> closers = new ArrayList<>();
  private TestCluster cluster;
  private Paceline client;
  private ManagedChannel channel;

  private record Peer(TestNode node, Server server) {
    /** Simulates kill -9 by stopping the node and the server without a graceful shutdown. */
    void kill() {
      node.crash();
      server.shutdownNow();
    }
  }

  @BeforeEach
  void start(TestCluster cluster) {
    this.cluster = cluster;
    client = cluster.start("client").paceline();
    var resolver = new PacelineNameResolverProvider(client::service);
    channel =
        WhoService.channelTo("paceline:///orders", InsecureChannelCredentials.create(), resolver)
            .build();
    closers.add(0, channel::shutdownNow);
  }

  @AfterEach
  void close() {
    closers.forEach(Runnable::run);
  }

  private Peer peer(String name) throws IOException {
    Server server =
        Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
            .addService(new WhoService(name))
            .build()
            .start();
    closers.add(server::shutdownNow);
    TestNode node = cluster.start(name);
    node.paceline().register("orders", server.getPort());
    return new Peer(node, server);
  }

  private Set<String> answers() {
    Set<String> answers = new TreeSet<>();
    for (int i = 0; i < CALLS; i++) {
      answers.add(WhoService.ask(channel));
    }
    return answers;
  }

  private void awaitAnswers(String... servers) {
    await("calls are answered by " + List.of(servers))
        .ignoreException(StatusRuntimeException.class)
        .until(() -> answers().equals(Set.of(servers)));
  }

  @Test
  void calls_are_spread_and_go_on_when_one_server_is_killed_and_another_joins() throws Exception {
    Peer a = peer("a");
    peer("b");
    awaitAnswers("a", "b");

    a.kill();
    awaitAnswers("b");
    cluster.awaitConverged();
    assertThat(client.catalog().lookupRegistered("orders").entries()).hasSize(1);
    assertThat(answers()).containsExactly("b");

    peer("c");
    awaitAnswers("b", "c");
  }

  @Test
  void a_call_fails_with_the_reason_until_the_service_has_an_instance() throws Exception {
    assertThatThrownBy(() -> WhoService.ask(channel))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE))
        .hasMessageContaining("no service orders");
    peer("a");
    awaitAnswers("a");
  }
}
