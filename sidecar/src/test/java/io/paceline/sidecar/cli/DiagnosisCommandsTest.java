package io.paceline.sidecar.cli;

import static io.paceline.sidecar.cli.Agents.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.sidecar.agent.Agent;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.PacelineJar.Result;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the diagnostic commands against real agents. */
@Timeout(120)
class DiagnosisCommandsTest {
  @TempDir private Path directory;

  @Test
  void why_lists_each_unhealthy_instance_while_the_agent_stays_healthy() throws Exception {
    try (Agent a = Agents.start("a", "")) {
      String seed = "--join 127.0.0.1:" + a.gossipAddress().getPort();
      Agents.put(a, "service/register", "{'Name':'billing','ID':'b-1','Check':{'TTL':'1h'}}");
      Agents.put(a, "check/fail/service:b-1?note=disk+full", "");
      try (Agent b = Agents.start("b", seed);
          Agent c = Agents.start("c", seed)) {
        try (Agent d = Agents.start("d", seed)) {
          Agents.put(d, "service/register", "{'Name':'billing','ID':'b-2','Tags':['v2']}");
          Agents.put(d, "service/register", "{'Name':'mail'}");
          await().until(() -> run(a, "services").out().contains("mail"));
          await().until(() -> run(a, "why billing").out().contains("1 of 2 instances available"));
          assertThat(run(a, "services --status passing --tag v2 --node d").out())
              .contains("b-2")
              .doesNotContain("b-1");
          await().until(() -> run(a, "members --status alive").out().contains("\nc "));
          assertThat(run(a, "force-leave " + c.name()).out()).contains("c is alive");
        } // d stops without leaving the cluster
        await().until(() -> run(a, "members --status failed").out().contains("\nd "));
        await().until(() -> run(a, "why billing").out().contains("d failed: "));

        assertThat(run(a, "why billing").out())
            .containsPattern("b-1 +a +127.0.0.1:0 +no +critical +20\\S+Z +.*disk full\n")
            .containsPattern("b-2 +d +127.0.0.1:0 +no +lost +20\\S+Z +d failed: ")
            .contains("billing has no available instance (1 lost, 1 critical).");
        await().until(() -> run(a, "why mail").out().contains("(1 lost)"));
        Result mail = run(a, "services mail");
        assertThat(mail.exitCode()).isZero();
        assertThat(mail.err()).contains("lost instances of mail are not listed");
        assertThat(run(a, "services").err())
            .contains("lost instances of billing, mail are not listed; see 'paceline why billing'");
        assertThat(run(a, "services bill*").err()).contains("of billing are not listed");
        assertThat(run(a, "services --node a").err()).doesNotContain("not listed");
        assertThat(run(a, "why billing --json").out()).contains("\"Status\":\"lost\"");
        assertThat(run(a, "why " + b.name() + "-unknown").exitCode()).isEqualTo(6);
        await().until(() -> run(a, "status").out().contains("1 service down (mail)"));
        assertThat(run(a, "status").out()).contains("1 with no healthy instance left (billing)");
        await().until(() -> run(a, "status").exitCode() == 0);
        assertThat(run(a, "status").out())
            .contains(
                "1 failed (d)", "1 here, 1 not passing (b-1)", "not encrypted", "a is healthy.");

        run(a, "force-leave d");
        await().until(() -> !run(a, "status").out().contains("down"));
        assertThat(run(a, "why mail").out()).contains("that member has since been removed");
      }
    }
  }

  @Test
  void why_and_status_name_a_suspect_until_force_leave_removes_it() throws Exception {
    try (Agent a = Agents.start("a", "--probe-interval 200ms")) {
      String options = "--probe-interval 200ms --join 127.0.0.1:" + a.gossipAddress().getPort();
      try (Agent b = Agents.start("b", options)) {
        Agents.put(b, "service/register", "{'Name':'web'}");
        try (Agent c = Agents.start("c", options + " --suspicion-timeout 5m")) {
          Agents.put(c, "service/register", "{'Name':'web'}");
          for (Agent peer : List.of(a, b)) {
            await().until(() -> run(peer, "services --node c").out().contains("web"));
          }
        } // c stops without leaving the cluster
        String row = "no +suspect +20\\S+Z +c is suspected to have failed; callers prefer other";
        await().untilAsserted(() -> assertThat(run(a, "why web").out()).containsPattern(row));
        assertThat(run(a, "why web").out()).contains("1 of 2 instances available (1 suspect).");
        assertThat(run(a, "services web").out()).containsPattern("passing \\(suspect\\) +no");
        await().until(() -> run(a, "status").out().contains("2 alive, 1 suspect (c)"));

        assertThat(run(a, "force-leave c").out()).contains("marked c as left");
        assertThat(run(a, "members --status left").out()).contains("\nc ");
        await().until(() -> run(b, "why web").out().contains("all instances are available"));
      }
    }
  }

  @Test
  @Interop
  void why_recognizes_a_member_by_its_node_in_consul() throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev()) {
      String options = "--probe-interval 200ms --suspicion-timeout 5m --consul " + consul.http();
      try (Agent a = Agents.start("a", options)) {
        String seed = " --join 127.0.0.1:" + a.gossipAddress().getPort();
        try (Agent b = Agents.start("b", options + seed)) {
          Agents.put(b, "service/register", "{'Name':'web'}");
          await().until(() -> consul.get("/v1/health/service/web?passing").contains("paceline-b"));
          await().until(() -> run(a, "members").out().contains("\nb "));
        } // b stops without leaving the cluster

        await()
            .untilAsserted(
                () ->
                    assertThat(run(a, "why web").out())
                        .containsPattern("web +b .* b is suspected"));
        assertThat(run(a, "services --node b").out()).containsPattern("web +web +b ");
      }
    }
  }

  @Test
  @Interop
  void services_names_the_services_whose_instances_are_not_in_consul() throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev();
        Agent a = Agents.start("a", "--consul " + consul.http());
        Agent b = Agents.start("b", "--join " + Agents.gossip(a))) {
      Agents.put(b, "service/register", "{'Name':'web'}");
      await().until(() -> run(a, "why web").out().contains("(1 unpublished)"));
      assertThat(run(a, "services").err()).contains("unpublished instances of web are not listed");
    }
  }

  @Test
  void force_leave_of_an_unknown_member_says_where_it_may_work() throws Exception {
    try (Agent a = Agents.start("a", "")) {
      Result result = run(a, "force-leave c");
      assertThat(result.exitCode()).isEqualTo(6);
      assertThat(result.err()).contains("no member named \"c\"", "an agent that was running");
    }
  }

  @Test
  void why_connects_to_available_instances_and_sends_nothing() throws Exception {
    try (Agent agent = Agents.start("a", "");
        ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      int closed = Ports.free();
      String web = "{'Name':'web','ID':'%s','Port':%s,'Check':{'TTL':'1h','Status':'%s'}}";
      Agents.put(agent, "service/register", web.formatted("up", server.getLocalPort(), "passing"));
      Agents.put(agent, "service/register", web.formatted("deaf", closed, "passing"));
      assertThat(run(agent, "why web --no-connect").out()).contains("all instances are available");
      Agents.put(agent, "service/register", web.formatted("ill", closed, "critical"));

      Result why = run(agent, "why web");
      assertThat(why.exitCode()).isZero();
      assertThat(why.out())
          .containsPattern("up +a +\\S+ +yes +ok +passing")
          .containsPattern("ill +a +\\S+ +no +critical")
          .contains(
              "DNS returns 2 of 3 instances of web.",
              "deaf on a passes its check, but 127.0.0.1:" + closed + " refuses connections");
      try (Socket caller = server.accept()) {
        assertThat(caller.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  @Test
  void a_service_whose_last_owner_left_is_not_down() throws Exception {
    try (Agent a = Agents.start("a", "");
        Agent b = Agents.start("b", "--join " + Agents.gossip(a))) {
      Agents.put(b, "service/register", "{'Name':'batch'}");
      await().until(() -> run(a, "services").out().contains("batch"));
      b.leave().join();
      await().until(() -> run(a, "why batch").out().contains("went away when b left"));
      assertThat(run(a, "status").out()).doesNotContain("down");
    }
  }

  @Test
  void status_and_reload_fail_with_the_problems_of_the_agent() throws Exception {
    Files.writeString(directory.resolve("web.yaml"), "service: {name: web, prot: 80}");
    try (Agent agent = Agents.start("a", "--service-dir " + directory)) {
      Result reload = run(agent, "reload");
      assertThat(reload.exitCode()).isEqualTo(6);
      assertThat(reload.out()).isEqualTo("read the service files\n");
      Result status = run(agent, "status");
      assertThat(status.exitCode()).isEqualTo(11);
      assertThat(status.out()).contains("a is not healthy:", "web.yaml:1:");
      assertThat(run(agent, "why a").out()).startsWith("This agent reports:").contains("web.yaml");
      assertThat(run(agent, "why web").err()).contains("web.yaml:1:", "a has been watching since");
      assertThat(run(agent, "why a --service").err()).doesNotContain("no member");
    }
  }

  @Test
  void status_warns_of_a_failing_seed_even_if_the_catalog_is_current() throws Exception {
    try (Agent a = Agents.start("a", "");
        Agent b =
            Agents.start("b", "--join 127.0.0.1:1,127.0.0.1:" + a.gossipAddress().getPort())) {
      await().until(() -> run(b, "status").exitCode() == 0);
      String warning = "Warning: +could not join 127.0.0.1:1: ";
      await().untilAsserted(() -> assertThat(run(b, "status").out()).containsPattern(warning));
    }
  }

  @Test
  @Interop // waits about 9 s for the diagnosis
  void status_names_the_wrong_address_that_a_seed_advertises() throws Exception {
    String seed = "127.0.0.1:" + Ports.free();
    try (Agent a = Agents.start("a", "--advertise 127.0.0.1:1 --bind " + seed);
        Agent b = Agents.start("b", "--join " + seed)) {
      String problem = "- this member is alone: .* " + a.name() + " advertises 127.0.0.1:1,";
      await().untilAsserted(() -> assertThat(run(b, "status").out()).containsPattern(problem));
      assertThat(run(b, "status").exitCode()).isEqualTo(11);
    }
  }

  @Test
  void a_critical_node_check_fails_the_status_only_of_its_own_agent() throws Exception {
    try (Agent a = Agents.start("a", "");
        Agent b = Agents.start("b", "--join " + Agents.gossip(a))) {
      Agents.put(b, "check/register", "{'Name':'disk space','TTL':'1h'}");
      String check = "the node check \"disk space\" on b is critical";
      await().until(() -> run(a, "status").out().contains(check));
      await().until(() -> run(a, "status").exitCode() == 0);
      assertThat(run(a, "why b").out()).contains(check);
      assertThat(run(b, "status").out()).contains("b is not healthy:", "- " + check);
    }
  }

  @Test
  void services_shows_the_drain_of_a_critical_instance_and_why_a_name_is_not_in_dns()
      throws Exception {
    try (Agent agent = Agents.start("a", "")) {
      Agents.put(agent, "service/register", "{'Name':'web','Drain':'10m','Check':{'TTL':'1h'}}");
      Agents.put(agent, "service/register", "{'Name':'com.example.Orders'}");
      Result services = run(agent, "services");
      assertThat(services.out())
          .contains("critical (draining)")
          .containsPattern("Orders .* passing +no");
      assertThat(services.err()).contains("com.example.Orders in DNS, because the name has a dot");
    }
  }

  @Test
  void a_mistyped_join_leaves_no_warning() throws Exception {
    try (Agent agent = Agents.start("a", "")) {
      assertThat(run(agent, "join 127.0.0.1:1").exitCode()).isNotZero();
      await().until(() -> run(agent, "status").exitCode() == 0);
      assertThat(run(agent, "status").out()).doesNotContain("Warning");
    }
  }

  @Test
  void services_warns_while_the_catalog_is_stale() throws Exception {
    try (Agent agent = Agents.start("a", "--join 127.0.0.1:1")) {
      Agents.put(agent, "service/register", "{'Name':'web'}");
      await().until(() -> run(agent, "services web").out().contains("web"));
      assertThat(run(agent, "services web").err()).contains("may be incomplete");

      try (Agent peer = Agents.start("b", "--join 127.0.0.1:" + agent.gossipAddress().getPort())) {
        await().until(() -> run(agent, "members").out().contains("\n" + peer.name() + " "));
        await().until(() -> !run(agent, "services web").err().contains("may be incomplete"));
      }
    }
  }

  @Test
  void a_sender_with_another_key_is_named_but_cannot_make_the_status_fail() throws Exception {
    Path ours = Secrets.write(directory.resolve("ours"), "[\"cg8StVXbQJ0gPvMd9o7yrg==\"]");
    Path other = Secrets.write(directory.resolve("other"), "[\"AAECAwQFBgcICQoLDA0ODw==\"]");
    try (Agent a = Agents.start("a", "--key-file " + ours);
        Agent b = Agents.start("b", "--key-file " + other)) {
      await().until(() -> run(a, "status").exitCode() == 0);
      assertThat(run(b, "join 127.0.0.1:" + a.gossipAddress().getPort()).exitCode()).isNotZero();

      String warning = "rejected gossip from 127.0.0.1:\\d+: it has another gossip key";
      await().untilAsserted(() -> assertThat(run(a, "status").out()).containsPattern(warning));
      assertThat(run(a, "status").exitCode()).isZero();
      assertThat(run(a, "why a").out()).containsPattern(warning);
    }
  }

  @Test
  void maintenance_of_a_service_or_its_node_is_not_shown_as_critical() throws Exception {
    try (Agent agent = Agents.start("a", "")) {
      Agents.put(agent, "service/register", "{'Name':'web'}");
      for (String maint : List.of("maint --service web", "maint --all")) {
        run(agent, maint);
        for (String command : List.of("services", "services --status maintenance", "why web")) {
          assertThat(run(agent, command).out())
              .containsPattern("web .*  maintenance")
              .doesNotContain("critical");
        }
        assertThat(run(agent, "services --status critical").out()).doesNotContain("web");
        run(agent, maint + " --off");
      }
    }
  }

  @Test
  void maint_changes_nothing_without_a_target() throws Exception {
    try (Agent agent = Agents.start("a", "")) {
      Agents.put(agent, "service/register", "{'Name':'web'}");
      assertThat(run(agent, "maint").exitCode()).isZero();
      assertThat(run(agent, "maint --service=").exitCode()).isEqualTo(2);
      assertThat(run(agent, "maint --reason upgrade").exitCode()).isEqualTo(2);
      assertThat(run(agent, "maint").out()).isEqualTo("nothing is in maintenance\n");

      run(agent, "maint --service web --reason upgrade");
      assertThat(run(agent, "maint").out()).containsPattern("web +upgrade\n");
      assertThat(run(agent, "why web").out()).contains("no available instance", "upgrade");
    }
  }
}
