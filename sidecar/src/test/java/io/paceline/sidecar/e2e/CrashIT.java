package io.paceline.sidecar.e2e;

import static io.paceline.sidecar.e2e.DnsClient.TCP;
import static io.paceline.sidecar.e2e.DnsClient.UDP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.testing.agent.RunningAgent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/** Kills an agent that hosts a service instance while DNS clients are querying that service. */
class CrashIT {
  private static final Duration CHANGED_MAX = Duration.ofSeconds(90);
  private static final String QUESTION = "web.service.consul";

  @TempDir Path directory;

  @Test
  void answers_by_udp_and_tcp_drop_the_instance_of_a_killed_owner() {
    try (RunningAgent a = RunningAgent.start(directory, "a");
        RunningAgent b = RunningAgent.start(directory, "b", "--join", a.gossip());
        RunningAgent c = RunningAgent.start(directory, "c", "--join", a.gossip())) {
      register(b, "8001");
      register(c, "8002");
      await().atMost(CHANGED_MAX).until(() -> ports(UDP, a).equals(List.of("8001", "8002")));

      long killed = System.nanoTime();
      b.kill();
      CompletableFuture<Long> udp =
          CompletableFuture.supplyAsync(() -> changed(UDP, a), SharedThreads.EXECUTOR);
      CompletableFuture<Long> tcp =
          CompletableFuture.supplyAsync(() -> changed(TCP, a), SharedThreads.EXECUTOR);
      print("UDP", udp.join() - killed);
      print("TCP", tcp.join() - killed);

      assertThat(ports(UDP, a)).containsExactly("8002");
      assertThat(ports(TCP, a)).containsExactly("8002");
      // The answers skip b while it is still a suspect.
      await()
          .atMost(CHANGED_MAX)
          .untilAsserted(
              () -> assertThat(a.cli("members").out()).containsPattern("b +\\S+ +failed"));
    }
  }

  private static void register(RunningAgent agent, String port) {
    assertThat(agent.cli("register", "--name", "web", "--port", port).exitCode()).isZero();
  }

  /** Polls until b's instance disappears from the answer, and returns the time at which it did. */
  private static long changed(DnsClient client, RunningAgent agent) {
    await()
        .atMost(CHANGED_MAX)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> !ports(client, agent).contains("8001"));
    return System.nanoTime();
  }

  private static List<String> ports(DnsClient client, RunningAgent agent) {
    return client.answer(agent, QUESTION, Type.SRV).stream()
        .map(srv -> srv.split(" ")[2])
        .sorted()
        .toList();
  }

  private static void print(String client, long nanos) {
    System.out.printf(
        "%s: the answer changed %d ms after kill -9 of the owner (3 nodes, profile local)%n",
        client, TimeUnit.NANOSECONDS.toMillis(nanos));
  }
}
