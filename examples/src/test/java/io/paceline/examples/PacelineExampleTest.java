package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first example in a process of its own, with Consul and {@code dig}. */
@Interop
class PacelineExampleTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int TERMINATED = 143;

  @TempDir Path directory;

  @Test
  void gossip_dns_and_consul_show_its_service_until_sigterm() throws Exception {
    RealProgram.DIG.path();
    try (ConsulProcess consul = ConsulProcess.startDev();
        Paceline peer = Paceline.builder().bind("127.0.0.1:0").start();
        Shell shell = new Shell(directory, variables(peer, consul))) {
      String classPath = System.getProperty("java.class.path");
      Shell.Job example =
          shell.java("-XX:TieredStopAtLevel=1", "-cp", classPath, PacelineExample.class.getName());
      List<String> digs =
          example.awaitOutput(" TXT").lines().filter(line -> line.startsWith("dig ")).toList();

      assertThat(peer.service("web").await(PATIENCE).uri("http"))
          .hasToString("http://127.0.0.1:8080/");
      eventually(() -> consul.get("/v1/health/service/web?passing").contains("paceline-shop"));
      eventually(() -> shell.run(digs.get(0) + " || true").contains(" 8080 "));
      eventually(() -> shell.run(digs.get(1) + " || true").contains("\"path=/cart\""));

      example.process().destroy();
      example.awaitExit(TERMINATED);
      assertThat(consul.get("/v1/health/service/web")).isEqualToIgnoringWhitespace("[]");
      eventually(() -> peer.node().member("shop").orElseThrow().status() == MemberStatus.LEFT);
    }
  }

  private static Map<String, String> variables(Paceline peer, ConsulProcess consul) {
    return Map.of(
        "PACELINE_NODE",
        "shop",
        "PACELINE_BIND",
        "127.0.0.1:0",
        "PACELINE_JOIN",
        "127.0.0.1:" + peer.node().address().getPort(),
        "PACELINE_DNS",
        "127.0.0.1:" + Ports.free(),
        "PACELINE_CONSUL",
        consul.http());
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(PATIENCE).until(condition);
  }
}
