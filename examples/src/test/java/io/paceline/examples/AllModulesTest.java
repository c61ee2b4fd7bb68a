package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One application with gossip, DNS and Consul, configured by environment variables. */
@Interop
class AllModulesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int TERMINATED = 143;

  @TempDir Path directory;

  @Test
  void gossip_dns_and_consul_show_its_service_until_sigterm() throws Exception {
    RealProgram.DIG.path();
    try (ConsulProcess consul = ConsulProcess.startDev();
        Paceline peer = Paceline.builder().bind("127.0.0.1:0").start();
        Shell shell = new Shell(directory, variables(peer, consul))) {
      String classPath = System.getProperty("java.class.path");
      Shell.Job application = shell.java("-cp", classPath, Application.class.getName());
      List<String> digs =
          application.awaitOutput(" TXT").lines().filter(line -> line.startsWith("dig ")).toList();

      assertThat(peer.service("web").await(TIMEOUT).uri("http"))
          .hasToString("http://127.0.0.1:8080/");
      eventually(() -> consul.get("/v1/health/service/web?passing").contains("paceline-shop"));
      eventually(() -> shell.run(digs.get(0) + " || true").contains(" 8080 "));
      eventually(() -> shell.run(digs.get(1) + " || true").contains("\"path=/cart\""));

      application.process().destroy();
      application.awaitExit(TERMINATED);
      assertThat(consul.get("/v1/health/service/web")).isEqualToIgnoringWhitespace("[]");
      eventually(
          () ->
              peer.gossip().orElseThrow().formerMembers().stream()
                  .anyMatch(
                      member ->
                          member.name().equals("shop") && member.status() == MemberStatus.LEFT));
    }
  }

  static final class Application {
    private Application() {}

    public static void main(String[] args) throws Exception {
      try (Paceline paceline = Paceline.builder().environment().start()) {
        paceline.register(ServiceInstance.builder("web").port(8080).meta("path", "/cart").build());
        int port = paceline.dnsAddress().orElseThrow().getPort();
        System.out.println("dig @127.0.0.1 -p " + port + " +short _web._tcp.service.consul SRV");
        System.out.println("dig @127.0.0.1 -p " + port + " +short _web._tcp.service.consul TXT");
        Thread.currentThread().join(); // Ctrl-C or SIGTERM leaves gossip and Consul
      }
    }
  }

  private static Map<String, String> variables(Paceline peer, ConsulProcess consul) {
    return Map.of(
        "PACELINE_NODE",
        "shop",
        "PACELINE_BIND",
        "127.0.0.1:0",
        "PACELINE_JOIN",
        "127.0.0.1:" + peer.gossip().orElseThrow().address().getPort(),
        "PACELINE_DNS",
        "127.0.0.1:" + Ports.free(),
        "PACELINE_CONSUL",
        consul.http());
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).until(condition);
  }
}
