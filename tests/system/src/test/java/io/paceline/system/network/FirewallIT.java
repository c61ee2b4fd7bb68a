package io.paceline.system.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.RealProgram;
import io.paceline.testing.RoutedNetwork;
import io.paceline.testing.RoutedNetwork.Host;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs three packaged agents behind a router that drops some of their traffic. */
@Extended
@Tag("faults")
class FirewallIT {
  /** Longer than it takes to declare an unreachable member dead. */
  private static final Duration OBSERVATION = Duration.ofSeconds(20);

  @AutoClose private final RoutedNetwork network = new RoutedNetwork();
  private final Host first = network.addHost();
  private final Host second = network.addHost();
  private final List<Host> hosts = List.of(first, second, network.addHost());
  private final List<ChildProcess> agents = new ArrayList<>();
  private final Path logs;

  FirewallIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path logs) throws IOException {
    this.logs = logs;
  }

  @BeforeEach
  void formCluster() throws IOException {
    for (Host host : hosts) {
      List<String> command = new ArrayList<>(PacelineJar.program());
      command.addAll(List.of("agent", "--allow-unencrypted", "--node=" + host.link()));
      command.addAll(
          List.of("--bind=" + host.address(), "--join=" + first.address(), "--data-dir=none"));
      Path log = logs.resolve(host.link() + ".log");
      agents.add(host.namespace().start(command, log).awaitOutput(" is up"));
    }
    for (Host host : hosts) {
      hosts.forEach(peer -> awaitResponse(host, "agent/members", peer.address()));
    }
  }

  @Test
  void a_link_that_works_in_only_one_direction_causes_no_false_failure() throws IOException {
    drop("-s " + first.address() + " -d " + second.address());

    await().during(OBSERVATION).untilAsserted(this::assertNoMemberHasFailed);
  }

  @Test
  void services_replicate_to_and_from_a_member_whose_udp_is_blocked() throws IOException {
    drop("-p udp -s " + first.address());
    drop("-p udp -d " + first.address());

    register(first, "from-blocked");
    register(second, "to-blocked");

    awaitResponse(second, "health/service/from-blocked?passing", "\"passing\"");
    awaitResponse(first, "health/service/to-blocked?passing", "\"passing\"");
  }

  private void assertNoMemberHasFailed() {
    for (ChildProcess agent : agents) {
      assertThat(agent.output()).contains("member-join").doesNotContain("member-failed");
    }
  }

  private void drop(String packets) throws IOException {
    String iptables = RealProgram.IPTABLES.path().toString();
    network.router().check("sh", "-c", "\"$0\" -w -A FORWARD " + packets + " -j DROP", iptables);
  }

  private static void register(Host host, String service) throws IOException {
    String definition = "{\"Name\": \"" + service + "\", \"Port\": 80}";
    assertThat(call(host, "agent/service/register", "-XPUT", "-d", definition)).isEmpty();
  }

  private static void awaitResponse(Host host, String path, String text) {
    await().untilAsserted(() -> assertThat(call(host, path)).contains(text));
  }

  private static String call(Host host, String path, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(RealProgram.CURL.path().toString()));
    command.addAll(List.of("-fsS", "--noproxy", "*", "127.0.0.1:8500/v1/" + path));
    command.addAll(List.of(options));
    return host.namespace().run(command.toArray(String[]::new));
  }
}
