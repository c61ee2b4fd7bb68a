package io.paceline.sidecar.e2e;

import static io.paceline.sidecar.e2e.DnsClient.UDP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.sidecar.cli.PacelineCommand;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.TestCa;
import io.paceline.testing.agent.RunningAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Tests datacenters linked over mutual TLS, using real processes and a separate gossip key per
 * datacenter.
 */
class DatacentersIT {
  @TempDir Path directory;

  private final List<RunningAgent> agents = new ArrayList<>();
  private final CatalogCalls api = new CatalogCalls();

  @AfterEach
  void stop() {
    agents.forEach(RunningAgent::close);
  }

  @Test
  void member_without_any_setting_fails_over_and_keeps_stale_instances() throws Exception {
    TestCa ca = new TestCa(directory, "ca");
    RunningAgent far = gateway(ca, "far", "dc2", "--wan-export", "web");
    RunningAgent gateway = gateway(ca, "gateway", "dc1", "--wan-join", far.wan());
    RunningAgent member = start("member", "dc1", List.of("--join", gateway.gossip())).awaitReady();
    api.register(member, "web", 1);
    far.cli("register", "--name", "private", "--port", "4");
    far.cli("register", "--name", "mail", "--port", "3", "--wan-export");
    api.register(far, "web", 2);

    awaitSrv(member, "web.service.dc2", "2 1 2 far.node.dc2.consul.");
    assertThat(srv(member, "web.service")).containsExactly("1 1 1 member.node.dc1.consul.");
    api.deregister(member, "web");
    assertThat(srv(member, "web.service")).containsExactly("2 1 2 far.node.dc2.consul.");
    assertThat(api.get(member, "/v1/health/service/web?passing")).contains("dc2", "serfHealth");
    awaitSrv(member, "mail.service", "2 1 3 far.node.dc2.consul.");
    await()
        .untilAsserted(
            () ->
                assertThat(member.cli("services", "--dc", "dc2").out())
                    .contains("web", "mail")
                    .doesNotContain("private"));
    assertThat(gateway.cli("datacenters").out())
        .containsPattern("dc1 +local +2 +gateway")
        .containsPattern("dc2 +linked +1 +far +\\d+ ms")
        .containsPattern("far +dc2 +\\d+ ms +[1-9]\\d* B");
    assertThat(api.get(member, "/v1/agent/members?wan=1"))
        .containsSubsequence("gateway.dc1", "far.dc2", "\"Port\":" + far.wan().split(":")[1])
        .doesNotContain("member.dc1");
    assertThat(api.get(gateway, "/metrics"))
        .contains("paceline_wan_lag_seconds{datacenter=\"dc2\"")
        .containsPattern("paceline_wan_link_bytes_total.*peer=\"far\"} [1-9]");

    far.kill();
    awaitStale(member, "web.service", "far.node.dc2");
    assertThat(api.get(member, "/v1/paceline/choose/web")).contains("\"Stale\":true");
  }

  @Test
  @Interop
  void gateway_carries_the_services_of_consul_and_writes_no_import_to_it() throws Exception {
    TestCa ca = new TestCa(directory, "ca");
    try (ConsulProcess consul = ConsulProcess.startDev()) {
      consul.put(
          "/v1/agent/service/register",
          "{\"Name\": \"legacy\", \"Address\": \"10.0.0.1\", \"Port\": 1}");
      RunningAgent old =
          gateway(
              ca,
              "old",
              "dc1",
              "--wan-export=*",
              "--consul=" + consul.http(),
              "--consul-merge=*",
              "--consul-max-stale=2s");
      RunningAgent moved = gateway(ca, "moved", "dc2", "--wan-export=*", "--wan-join", old.wan());
      api.register(moved, "web", 2);

      awaitSrv(moved, "legacy.service", "2 1 1 0a000001.addr.dc1.consul.");
      awaitSrv(old, "web.service", "2 1 2 moved.node.dc2.consul.");

      // Once this service shows up in Consul, we know that a sync has run since the import.
      api.register(old, "{\"Name\": \"later\"}");
      await().until(() -> consul.get("/v1/catalog/services").contains("later"));
      assertThat(consul.get("/v1/catalog/services")).doesNotContain("web");
      assertThat(srv(moved, "web.service.dc1")).isEmpty();

      consul.put("/v1/agent/service/deregister/legacy", "");
      awaitSrv(moved, "legacy.service");

      consul.kill();
      awaitStale(moved, "later.service", "old.node.dc1");
    }
  }

  private RunningAgent gateway(TestCa ca, String name, String datacenter, String... options)
      throws Exception {
    var issued = ca.issue(name);
    List<String> all = new ArrayList<>(List.of(options));
    all.addAll(
        List.of(
            "--wan-datacenters=dc1,dc2",
            "--wan-bind=127.0.0.1:0",
            "--wan-ca-file=" + ca.file(),
            "--wan-cert-file=" + issued.certificate(),
            "--wan-key-file=" + issued.key()));
    return start(name, datacenter, all);
  }

  private RunningAgent start(String name, String datacenter, List<String> options) {
    Path key = directory.resolve(datacenter + ".keyring");
    if (!Files.exists(key)) {
      assertThat(PacelineCommand.run(List.of("keygen", "--file", key.toString()))).isZero();
    }
    List<String> all = new ArrayList<>(options);
    all.addAll(List.of("--dc", datacenter, "--cluster", datacenter, "--key-file=" + key));
    RunningAgent agent = RunningAgent.start(directory, name, all.toArray(String[]::new));
    agents.add(agent);
    return agent;
  }

  private List<String> srv(RunningAgent agent, String name) {
    return UDP.answer(agent, name + ".consul", Type.SRV);
  }

  private void awaitStale(RunningAgent agent, String name, String target) {
    await()
        .untilAsserted(
            () -> {
              Message response = UDP.query(agent, name + ".consul", Type.SRV);
              assertThat(response.sectionToString(Section.ANSWER)).contains(target);
              assertThat(response.getOPT().getOptions(EDNSOption.Code.EDNS_EXTENDED_ERROR))
                  .extracting(option -> ((ExtendedErrorCodeOption) option).getErrorCode())
                  .containsExactly(ExtendedErrorCodeOption.STALE_ANSWER);
            });
  }

  private void awaitSrv(RunningAgent agent, String name, String... records) {
    await()
        .untilAsserted(() -> assertThat(srv(agent, name)).as(agent::log).containsExactly(records));
  }
}
