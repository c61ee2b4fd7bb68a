package io.paceline.gossip;

import static io.paceline.gossip.LoopbackNodes.TIMEOUT;
import static io.paceline.gossip.LoopbackNodes.awaitInstances;
import static io.paceline.gossip.LoopbackNodes.awaitWatches;
import static io.paceline.gossip.LoopbackNodes.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.swim.SuspicionEvent;
import io.paceline.testing.Extended;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests crash detection through watch connections (rule S1), using real sockets. */
class CrashWatchTest {
  private final LoopbackNodes nodes = new LoopbackNodes();

  @AfterEach
  void abort() {
    nodes.abort();
  }

  @Test
  @Extended // waits for a real timeout
  void a_watch_outlasts_the_stream_timeout_and_its_end_hides_the_instances() throws IOException {
    DefaultGossipNode a = nodes.start(config("a"));
    DefaultGossipNode b = nodes.start(config("b"), a);
    b.registry().registerAsync(ServiceInstance.builder("web").port(80).build()).join();
    awaitInstances(a, "web", "b/web");
    awaitWatches(a, 1);
    Duration streamTimeout = config("a").build().swim().pushPull().streamTimeout();
    await()
        .during(streamTimeout.plusMillis(200))
        .atMost(TIMEOUT)
        .until(() -> LoopbackNodes.swimCount(a, "watches_broken") == 0);

    b.abort();

    awaitInstances(a, "web");
    assertThat(a.suspicionHistory("b").join())
        .extracting(SuspicionEvent::kind)
        .contains(SuspicionEvent.Kind.CRASHED);
  }

  @Test
  void an_agent_watches_but_is_not_watched() throws IOException {
    DefaultGossipNode a = nodes.start(config("a"));
    DefaultGossipNode agent = nodes.start(config("agent").agent(true), a);
    awaitWatches(agent, 1);
    LoopbackNodes.awaitStatus(a, agent, MemberStatus.ALIVE);
    assertThat(a.serfMember("agent").orElseThrow().tags()).containsKey("pl_agent");
    assertThat(LoopbackNodes.swimCount(a, "watches_opened")).isZero();
  }
}
