package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.log.CapturedLog;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.agent.InProcessCommand;
import io.paceline.testing.agent.PacelineJar.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the first things a new user is likely to try, with all agents on one host. */
class FirstStepsTest {
  private final CapturedLog log = new CapturedLog(Level.INFO);
  private Agent agent;

  @BeforeEach
  void start() throws IOException {
    agent = Agents.start("laptop", "--profile lan");
  }

  @AfterEach
  void stop() {
    log.close();
    agent.close();
  }

  @Test
  void agent_without_seeds_logs_how_to_join_it() throws IOException {
    String address = Agents.gossip(agent);
    assertThat(log.messages()).anyMatch(line -> line.contains("'paceline join " + address + "'"));
    try (Agent second = Agents.start("second", "--profile lan")) {
      String closedPort = "127.0.0.1:1";
      assertThat(Agents.run(second, "join " + closedPort + " " + address).out())
          .contains("joined through");
      awaitMember(agent, second);
    }
  }

  @Test
  void an_unreachable_seed_is_logged_and_retried_until_it_responds() throws IOException {
    String address = "127.0.0.1:" + Ports.free();
    try (Agent late = Agents.start("late", "--join " + address)) {
      await().until(() -> log.messages().stream().anyMatch(line -> line.contains(address)));
      assertThat(Agents.run(late, "members").exitCode()).isZero();
      try (Agent seed = Agents.start("seed", "--bind " + address)) {
        awaitMember(late, seed);
        awaitMember(seed, late);
      }
    }
  }

  @Test
  void a_second_agent_with_the_same_name_exits_and_suggests_the_node_option() throws IOException {
    try (Agent peer = Agents.start("peer", "--join " + Agents.gossip(agent))) {
      awaitMember(agent, peer);
      List<String> words = CliErrors.agentArguments("--node", agent.name());
      words.addAll(List.of("--profile", "local", "--join", Agents.gossip(agent)));
      Result twin = InProcessCommand.start(words).finish();
      assertThat(twin.exitCode()).isEqualTo(9);
      assertThat(twin.err()).contains("another name with --node");
    }
  }

  @Test
  void unencrypted_gossip_beyond_loopback_warns_once() throws IOException {
    Agents.start("open", "--allow-unencrypted --bind 0.0.0.0:0 --advertise 127.0.0.1:7946").close();
    assertThat(log.messages()).filteredOn(line -> line.contains("IS NOT ENCRYPTED")).hasSize(1);
  }

  @Test
  void a_restart_without_a_data_directory_loses_the_registrations() throws IOException {
    run("register", "--name", "web", "--port", "80");
    agent.close();
    start();
    assertThat(run("services").out()).doesNotContain("web");
  }

  @Test
  void check_and_maintenance_decide_the_health_of_an_instance() {
    registerWeb("/healthz");
    awaitWeb("passing");
    run("maint", "--service", "web");
    awaitWeb("maintenance");
    run("maint", "--service", "web", "--off");
    awaitWeb("passing");
    run("maint", "--all");
    awaitWeb("maintenance");
    run("maint", "--all", "--off");
    awaitWeb("passing");
  }

  @Test
  @Interop // waits several seconds for two probes
  void a_failing_check_makes_a_passing_instance_critical() {
    registerWeb("/healthz");
    awaitWeb("passing");
    registerWeb("/missing");
    awaitWeb("critical");
  }

  @Test
  void register_warns_only_about_a_name_that_is_no_dns_label() {
    assertThat(run("register", "--name", "my shop", "--port", "80").err())
        .contains("warning", "DNS", "\"my shop\"");
    assertThat(run("register", "--name", "my-shop", "--port", "80").err()).isEmpty();
  }

  private static void awaitMember(Agent observer, Agent member) {
    await().until(() -> Agents.run(observer, "members").out().contains(member.name()));
  }

  private void registerWeb(String checkPath) {
    String url = "http://" + Agents.http(agent) + checkPath;
    run("register", "--name", "web", "--port", "80", "--check", url);
  }

  private void awaitWeb(String status) {
    await().until(() -> run("services", "web").out().contains(status));
  }

  private Result run(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--http-addr", Agents.http(agent)));
    Result result = InProcessCommand.start(all).finish();
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result;
  }
}
