package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.agent.Dig;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Swaps a real Consul client agent for Paceline and back, using the same config directory, and
 * compares the server's catalog and DNS responses at each step. The default ACL policy is deny, and
 * the agent token has a node identity.
 */
@Interop
class ConsulSwapIT {
  private static final String KEY = Base64.getEncoder().encodeToString(new byte[32]);

  private final Dig dig = new Dig();
  private final List<ChildProcess> processes = new ArrayList<>();
  @TempDir Path directory;
  private ConsulProcess server;

  @BeforeEach
  void startServer() throws IOException {
    // Set a default token so that the test's own requests don't need to send one.
    server =
        ConsulProcess.startDev(
            "-datacenter=prod",
            "-encrypt=" + KEY,
            "-hcl=acl{enabled=true default_policy=\"deny\" tokens{initial_management=\"root\" default=\"root\"}}");
  }

  @AfterEach
  void stopAll() {
    processes.forEach(ChildProcess::kill);
    if (server != null) {
      server.close();
    }
  }

  @Test
  void readers_of_the_catalog_do_not_notice_a_swap_in_either_direction() throws Exception {
    Host host = new Host("web-1");
    ChildProcess consul = host.startConsul();
    await().until(() -> host.passingChecks() == 4);
    host.put("check/pass/heartbeat");
    host.put("service/maintenance/cache?enable=true&reason=upgrade");
    await().until(() -> host.passingChecks() == 5 && host.view().contains("upgrade"));
    String original = host.view();
    assertThat(original).contains("rack=r1", "198.51.100.1", "web-1.node.prod.consul");

    // Paceline must not modify the node while the Consul agent is running, even when started on
    // different ports.
    String untouched = server.get("/v1/catalog/node/web-1");
    ChildProcess early =
        host.startPaceline("--bind=127.0.0.1:0", "--http=127.0.0.1:0", "--dns=127.0.0.1:0");
    assertThat(early.awaitExit()).as(early.output()).isEqualTo(9);
    assertThat(early.output()).contains("belongs to the process at 127.0.0.1:" + host.gossipPort);
    assertThat(server.get("/v1/catalog/node/web-1")).isEqualTo(untouched);
    assertThat(host.view()).isEqualTo(original);

    // Erase some of the node's data, so that the comparison only passes once Paceline has rewritten
    // it.
    consul.kill();
    server.put("/v1/catalog/register", withoutMeta(untouched));
    server.put("/v1/catalog/deregister", "{\"Node\":\"web-1\",\"ServiceID\":\"db-1\"}");
    ChildProcess paceline = host.startPaceline().awaitOutput("is up");
    host.put("check/pass/heartbeat");
    host.awaitView(original);
    // The node identity cannot see the server's node, but the default token can.
    await().until(() -> !answer(host.dnsPort, "consul.service.consul", "A").isEmpty());
    assertThat(host.view()).isEqualTo(original);

    Path moved = Files.writeString(host.config.resolve("moved.hcl"), "node_meta { rack = \"r2\" }");
    host.put("reload?token=root");
    host.awaitView(original.replace("\"r1\"", "\"r2\"").replace("rack=r1", "rack=r2"));
    Files.delete(moved);

    // The failure must be detected even though no other Paceline process is running.
    paceline.kill();
    await().until(() -> answer(server.dnsPort(), "web.service.consul", "SRV").isEmpty());
    assertThat(server.get("/v1/health/state/critical")).contains("serfHealth");

    host.startConsul().awaitOutput("Synced service");
    host.put("check/pass/heartbeat");
    host.awaitView(original);
  }

  @Test
  @Extended
  void hosts_of_a_fleet_find_each_other_before_and_after_one_returns_to_consul() throws Exception {
    List<Host> fleet = List.of(new Host("a"), new Host("b"), new Host("c"));
    for (Host host : fleet) {
      // List the other hosts as Consul servers, as happens when retry_join names every host.
      host.startPaceline(
          fleet.stream()
              .filter(other -> !other.equals(host))
              .map(other -> "--consul=127.0.0.1:" + other.httpPort)
              .toArray(String[]::new));
    }
    processes.forEach(process -> process.awaitOutput("is up"));
    for (Host host : fleet) {
      await()
          .untilAsserted(
              () -> assertThat(answer(host.dnsPort, "web.service.consul", "SRV")).hasSize(3));
    }

    int reader = fleet.get(2).dnsPort;
    processes.get(0).kill();
    await().until(() -> answer(server.dnsPort(), "web.service.consul", "SRV").size() == 2);
    await().until(() -> answer(reader, "web.service.consul", "SRV").size() == 2);

    fleet.get(0).startConsul();
    await().untilAsserted(() -> assertThat(answer(reader, "web.service.consul", "SRV")).hasSize(3));
  }

  private List<String> answer(int port, String name, String type) {
    return dig.answer(new String[] {"127.0.0.1", Integer.toString(port)}, name, type);
  }

  /** Builds a registration body that clears the node's metadata and tagged addresses. */
  private static String withoutMeta(String response) {
    JsonObject node = JsonParser.parseString(response).getAsJsonObject().getAsJsonObject("Node");
    node.keySet().retainAll(List.of("ID", "Node", "Address"));
    return node.toString();
  }

  private String token(String identities) throws IOException {
    String created = server.put("/v1/acl/token", JsonParser.parseString(identities).toString());
    return JsonParser.parseString(created).getAsJsonObject().get("SecretID").getAsString();
  }

  /** A host whose config directory can be used by either Consul or Paceline. */
  private final class Host {
    final String name;
    final Path config;
    final int gossipPort = Ports.free();
    final int httpPort = Ports.free();
    final int dnsPort = Ports.free();

    Host(String name) throws IOException {
      this.name = name;
      config = Files.createDirectory(directory.resolve(name));
      Files.writeString(
          config.resolve("consul.hcl"),
          """
    node_name = "%s"
    datacenter = "prod"
    data_dir = "%s"
    bind_addr = "127.0.0.1"
    advertise_addr_wan = "198.51.100.1"
    ports { serf_lan = %s, http = %s, dns = %s }
    retry_join = ["127.0.0.1:%s"]
    encrypt = "%s"
    enable_local_script_checks = true
    disable_update_check = true
    node_meta { rack = "r1", role = "frontend" }
    acl {
      enabled = true
      default_policy = "deny"
      tokens { agent = "%s", default = "%s" }
    }
    check { id = "disk", name = "Disk", args = ["true"], interval = "1s", token = "%8$s" }
    """
              .formatted(
                  name,
                  directory.resolve(name + "-data"),
                  gossipPort,
                  httpPort,
                  dnsPort,
                  server.gossipPort(),
                  KEY,
                  token("{NodeIdentities:[{NodeName:%s,Datacenter:prod}]}".formatted(name)),
                  token(
                      "{ServiceIdentities:[{ServiceName:web},{ServiceName:db},{ServiceName:cache}]}")));
      Files.writeString(
          config.resolve("services.json"),
          """
    {"services": [
      {"name": "web", "port": 80, "tags": ["v1"], "meta": {"team": "shop"},
       "weights": {"passing": 5, "warning": 2},
       "checks": [{"tcp": "%1$s", "interval": "1s", "timeout": "20s"},
                  {"http": "http://%1$s/v1/status/leader", "interval": "1s"}]},
      {"name": "db", "id": "db-1", "address": "10.0.0.7", "port": 5432,
       "tagged_addresses": {"wan": {"address": "198.51.100.7", "port": 15432}},
       "check": {"id": "heartbeat", "ttl": "1h"}},
      {"name": "cache", "enable_tag_override": true}]}
    """
              .formatted(server.http()));
    }

    ChildProcess startConsul() throws IOException {
      return start(
          new ProcessBuilder(
              RealProgram.CONSUL.path().toString(), "agent", "-config-dir=" + config));
    }

    /**
     * Starts Paceline, passing the server's HTTP address explicitly because it uses a non-default
     * port.
     */
    ChildProcess startPaceline(String... options) throws IOException {
      List<String> words =
          new ArrayList<>(
              List.of("agent", "--consul-config-dir=" + config, "--consul=" + server.http()));
      words.addAll(List.of(options));
      return start(PacelineJar.command(words));
    }

    private ChildProcess start(ProcessBuilder command) throws IOException {
      ChildProcess process =
          ChildProcess.start(command, directory.resolve(processes.size() + ".log"));
      processes.add(process);
      return process;
    }

    void put(String path) throws Exception {
      Http.put("http://127.0.0.1:" + httpPort + "/v1/agent/" + path, "");
    }

    long passingChecks() throws IOException {
      return server
          .get("/v1/health/node/" + name)
          .lines()
          .filter(line -> line.contains("\"passing\""))
          .count();
    }

    void awaitView(String expected) {
      await().untilAsserted(() -> assertThat(view()).isEqualTo(expected));
    }

    /**
     * Returns the server's catalog, health and DNS data for this host, excluding Raft indexes and
     * check output.
     */
    String view() throws IOException {
      List<String> lines = new ArrayList<>();
      for (String api : List.of("catalog", "health")) {
        lines.addAll(server.get("/v1/" + api + "/node/" + name + "?pretty").lines().toList());
      }
      lines.removeIf(line -> line.matches(" *\"(CreateIndex|ModifyIndex|Output)\".*"));
      lines.addAll(answer(server.dnsPort(), name + ".node.consul", "ANY"));
      for (String service : List.of("v1.web", "db", "cache")) {
        lines.addAll(answer(server.dnsPort(), service + ".service.consul", "SRV"));
      }
      return String.join("\n", lines);
    }
  }
}
