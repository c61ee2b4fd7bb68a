package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.agent.PacelineJar.Result;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what the status page and the commands say on an agent that answers from Consul. */
@Interop
class PageConsulIT extends PageFixture {
  @Test
  void with_consul_a_killed_member_is_one_host_and_an_outage_is_one_problem_with_its_time()
      throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev();
        RunningAgent c1 =
            RunningAgent.start(
                directory, "c1", "--consul", consul.http(), "--consul-max-stale", "12s");
        RunningAgent c2 =
            RunningAgent.start(directory, "c2", joining(c1, "--consul", consul.http()))) {
      c1.cli("register", "--name", "api", "--port", "1");
      c2.cli("register", "--name", "api", "--port", "2");
      open(c1, "#/members/c2");
      browser.awaitText("main", text -> text.contains("Round trip"));
      browser.awaitText("tbody", text -> text.contains("passing"));

      c2.kill();
      browser.go("#/services/api");
      browser.awaitText("tbody", text -> text.contains("c2 failed"));
      browser.awaitText("main", text -> text.contains("1 of 2 instances available"));
      assertThat(browser.text("tbody")).doesNotContain("paceline-c");
      assertThat(srvRecords(c1, "api")).hasSize(1);

      browser.go("#/");
      browser.awaitText(".troubles", text -> text.startsWith("c2 failed"));
      assertThat(browser.text("h1")).isEqualTo("1 problem");
      c1.cli("force-leave", "c2");
      browser.awaitText("h1", "No problems"::equals);

      consul.kill();
      browser.awaitText(
          ".troubles",
          text -> text.matches("(?s)c1: Consul has been unavailable since .*\\d:\\d\\d.*"));
      browser.go("#/services/unread");
      browser.awaitText("main", text -> text.contains("unread is not known"));
      browser.go("#/");
      browser.awaitText(".grid", text -> text.contains("stale"));
      assertThat(browser.count(".grid .passing")).isZero();
      assertThat(browser.text(".troubles")).containsOnlyOnce("no response from Consul");
      browser.open("about:blank");
    }
  }

  @Test
  void without_any_answer_from_consul_the_page_shows_only_what_gossip_knows() throws IOException {
    String consul = "127.0.0.1:" + Ports.free();
    try (RunningAgent c1 = RunningAgent.start(directory, "c1", "--consul", consul);
        RunningAgent c2 = RunningAgent.start(directory, "c2", joining(c1, "--consul", consul))) {
      c1.cli("register", "--name", "api", "--port", "1");
      c2.cli("register", "--name", "api", "--port", "2");
      c2.cli("register", "--name", "db", "--port", "3");
      open(c1, "#/services/typo");
      browser.awaitText("main", text -> text.contains("typo is not known"));
      browser.go("#/");
      browser.awaitText(".verdict .sums", text -> text.contains("2 services · 3 instances"));

      c2.kill();
      browser.awaitText(
          ".troubles",
          text ->
              text.contains(
                  "c2 failed; 1 service has no known instance left (db); "
                      + "1 service has lost an instance (api)"));
      assertThat(browser.text(".grid")).doesNotContain("typo");
      assertThat(status(c1, UNHEALTHY))
          .containsPattern("- the catalog is stale: .* \\(not confirmed since 20\\S+Z\\)");
      browser.open("about:blank");
    }
  }

  @Test
  void consul_is_a_problem_while_its_servers_hang_have_no_leader_or_are_dead() throws IOException {
    List<ConsulProcess> servers = ConsulProcess.startCluster(2);
    try (ConsulProcess first = servers.getFirst();
        ConsulProcess second = servers.getLast();
        RunningAgent host =
            RunningAgent.start(
                directory,
                "host",
                "--consul",
                first.http() + "," + second.http(),
                "--consul-max-stale",
                "1h")) {
      open(host, "#/");
      host.cli("register", "--name", "api", "--port", "1");
      assertThat(status(host, HEALTHY))
          .containsPattern(
              "Consul: +up at http://\\S+, http://\\S+; leader 127\\S+; last contact 20\\S+Z; registered as ");
      browser.awaitText(".grid", text -> text.contains("api"));
      browser.awaitText("h1", "No problems"::equals);

      first.pause();
      second.pause();
      // The very first status finds out, although no request has failed yet.
      Result hung = host.cli("status");
      assertThat(hung.exitCode()).as(hung.out()).isEqualTo(UNHEALTHY);
      assertThat(hung.out())
          .containsPattern("Consul: +unresponsive at .*; no leader known; last contact 20")
          .containsPattern("Catalog: +stale")
          .contains("- a Consul server has not responded since 20");
      browser.awaitText(".troubles", text -> text.matches("(?s)host: .* since \\d\\d:\\d\\d.*"));

      second.kill();
      first.resume();
      browser.awaitText(
          ".troubles",
          text -> text.matches("(?s)host: Consul has been unavailable .*: Consul has no leader.*"));
      assertThat(browser.text(".troubles"))
          .containsOnlyOnce("no leader")
          .doesNotContain("no response");
      String outage = "- Consul has been unavailable since " + inSeconds(problemTime()) + ": ";
      assertThat(status(host, UNHEALTHY))
          .containsPattern("Consul: +down at .*; no leader known; last contact 20")
          .containsPattern("Catalog: +stale")
          .contains(outage + "Consul has no leader\n");
      // Lookups count as current for an hour here, but no view may look current.
      browser.go("#/services/api");
      browser.awaitText("main", text -> text.contains("may be out of date: Consul has no leader"));
      assertThat(browser.text("h1")).matches("(?s)api\\s+stale");
      browser.awaitText(
          "#connection", text -> text.startsWith("Catalog stale: Consul has no leader"));
      assertThat(why(host, "api")).contains("may be out of date");
      browser.go("#/");

      first.kill();
      browser.awaitText(".troubles", text -> text.contains("no response from Consul"));
      assertThat(browser.text(".troubles")).doesNotContain("no leader");
      assertThat(status(host, UNHEALTHY)).contains(outage + "no response from Consul");
      browser.open("about:blank");
    }
  }
}
