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
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests failover between real gRPC servers, each of which has its own gossip node. */
@Timeout(180)
class GrpcFailoverTest {
  private static final int CALLS = 20;

  private final List<Runnable> closers = new ArrayList<>();
  private Paceline client;
  private ManagedChannel channel;

  private record Peer(Paceline node, Server server) {
    /** Simulates kill -9 by stopping the node and the server without a graceful shutdown. */
    void kill() {
      node.abort();
      server.shutdownNow();
    }
  }

  @BeforeEach
  void start() throws IOException {
    client = member("client");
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

  private Paceline member(String name, String... seeds) throws IOException {
    Paceline member =
        Paceline.builder()
            .node(name)
            .bind("127.0.0.1:0")
            .join(seeds)
            .gossip(
                gossip ->
                    gossip
                        .probeInterval(Duration.ofMillis(200))
                        .suspicionTimeout(Duration.ofSeconds(2)))
            .start();
    closers.add(member::abort);
    return member;
  }

  private Peer peer(String name) throws IOException {
    Server server =
        Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
            .addService(new WhoService(name))
            .build()
            .start();
    closers.add(server::shutdownNow);
    Paceline node = member(name, "127.0.0.1:" + client.gossip().orElseThrow().address().getPort());
    node.register("orders", server.getPort());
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
    await().until(() -> client.catalog().lookupRegistered("orders").entries().size() == 1);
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
