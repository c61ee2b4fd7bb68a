package io.paceline.system.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.paceline.system.consul.SecuredServers.Server;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.RoutedNetwork;
import io.paceline.testing.RoutedNetwork.Host;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract of agentless Consul. One application for each {@link EntryPoint} lives through the
 * same faults of the same three servers, so the tests run in order. Each application's token may
 * write only to its own node, and one trusted agent marks failed peers.
 */
@Extended
@Tag("faults")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EntryPointContractIT {
  private static final Path LOGS = Path.of("target/application-logs/consul-contract");
  private static final int LOCKS = 12;

  /** The rules of docs/reference/consul.md, and a prefix for locks. */
  private static final String RULES =
      """
      service_prefix "" { policy = "read" }
      node_prefix "" { policy = "read" }
      session_prefix "paceline-" { policy = "read" }
      node "paceline-NAME" { policy = "write" }
      session "paceline-NAME" { policy = "write" }
      service "NAME" { policy = "write" }
      key_prefix "NAME/" { policy = "write" }
      """;

  @TempDir private static Path directory;
  @AutoClose private RoutedNetwork network;
  private SecuredServers servers;
  private Host host;
  private final List<Client> clients = new ArrayList<>();
  private Client victim;
  private int nextPort = 9000;
  private int dbPort = 1;

  /** An application, with its sidecar if it has one. */
  private final class Client {
    final EntryPoint entry;
    final String name;
    final int port = ++nextPort;
    final List<String> options;
    final List<ChildProcess> processes = new ArrayList<>();

    Client(EntryPoint entry, String name) throws IOException {
      this.entry = entry;
      this.name = name;
      this.options = options(name, port, "");
    }

    void start() throws IOException {
      processes.clear();
      if (entry == EntryPoint.SIDECAR) {
        processes.add(startAgent(options, 8500));
      }
      List<String> command =
          new ArrayList<>(
              List.of(
                  IsolatedHost.java(
                      ContractApplication.class, "--entry=" + entry, "--port=" + port)));
      command.addAll(options);
      processes.add(launch(name, command).awaitOutput("taking commands"));
    }

    void kill() {
      processes.forEach(ChildProcess::kill);
    }

    /** Returns one line for each command. A range such as {@code [1-9]} repeats the command. */
    List<String> call(String command, String timeoutSeconds) throws IOException {
      return curl(port + "/" + command, timeoutSeconds).lines().toList();
    }

    /** Looks up services in each way that this entry point offers. */
    List<String> lookUp(String services, String timeoutSeconds) throws IOException {
      return call(
          (entry == EntryPoint.SIDECAR ? "{lookup,http}/" : "lookup/") + services, timeoutSeconds);
    }
  }

  @BeforeAll
  void start() throws IOException {
    network = new RoutedNetwork();
    servers = new SecuredServers(network, directory, Files.createDirectories(LOGS));
    host = network.addHost();
    Files.writeString(
        directory.resolve("key"),
        Base64.getEncoder().encodeToString(new SecureRandom().generateSeed(32)));
    List<String> trusted =
        options("trusted", nextPort, "node_prefix \"paceline-\" { policy = \"write\" }");
    trusted.add("--tag=reaper=true");
    for (EntryPoint entry : EntryPoint.values()) {
      clients.add(new Client(entry, entry.name().toLowerCase(Locale.ROOT)));
    }
    victim = new Client(EntryPoint.LIBRARY, "victim");
    servers.first().put("db", dbPort);
    assertThat(servers.first().call("snapshot", "-fo/run/backup")).isEmpty();

    startAgent(trusted, 8510);
    for (Client client : clients) {
      client.start();
    }
  }

  @AfterEach
  void heal() throws IOException {
    servers.heal();
  }

  @Test
  @Order(1)
  void registers_with_its_own_token_and_runs_its_health_check() {
    each(
        client ->
            assertThat(client.call("register/", "60"))
                .noneMatch(line -> line.contains("Exception")));

    eventually(this::assertPassing);
    // Spring reports the application's readiness instead.
    each(
        entry -> entry != EntryPoint.SPRING,
        client -> assertThat(health(client)).contains("\"Type\":\"tcp\""));
    eventually(this::assertFindsDb);
  }

  @Test
  @Order(2)
  void sessions_belong_to_the_node_of_the_process() {
    each(
        EntryPoint::hasSessions,
        client -> {
          assertThat(client.call("lock/[1-" + LOCKS + "]", "60")).containsOnly("true");
          assertThat(values("ID", "session/node/paceline-" + client.name)).hasSize(LOCKS + 1);
        });
  }

  @Test
  @Order(3)
  void without_gossip_the_session_has_a_ttl_of_10_s_and_survives_a_pause_of_5_s() {
    each(
        client ->
            assertThat(values("TTL", "session/node/paceline-" + client.name))
                .containsExactly(client.entry.gossips() ? "25000ms" : "10000ms"));
    each(
        entry -> !entry.gossips(),
        client -> {
          List<String> sessions = sessions();
          host.namespace()
              .check(
                  "sh",
                  "-c",
                  "kill -STOP $0; sleep 5; kill -CONT $0",
                  Long.toString(client.processes.get(0).pid()));
          assertThat(sessions()).isEqualTo(sessions);
        });
  }

  /** One of the servers is the leader, so this also causes an election. */
  @Test
  @Order(4)
  void a_server_that_is_partitioned_from_its_peers_stops_supplying_answers() throws IOException {
    List<String> sessions = sessions();
    for (Server isolated : servers.all()) {
      for (Server peer : peersOf(isolated)) {
        servers.drop(RoutedNetwork.separate(isolated.host(), peer.host()));
      }
      followChangeWithout(isolated);
    }
    assertThat(sessions()).isEqualTo(sessions);
  }

  @Test
  @Order(5)
  void locks_and_registrations_survive_a_rolling_restart() throws IOException {
    List<String> sessions = sessions();
    for (Server stopped : servers.all()) {
      stopped.process().terminate();
      stopped.process().awaitExit();
      followChangeWithout(stopped);
    }
    each(
        EntryPoint::hasSessions,
        client -> assertThat(values("Session", "kv/" + client.name + "/?recurse")).hasSize(LOCKS));
    assertThat(sessions()).isEqualTo(sessions);
  }

  @Test
  @Order(6)
  void sessions_survive_an_election_after_the_leader_has_gone_silent() throws IOException {
    List<String> sessions = sessions();
    String address = servers.first().call("status/leader");
    Server leader =
        servers.all().stream()
            .filter(server -> address.contains(server.host().address()))
            .findAny()
            .orElseThrow();

    servers.drop(RoutedNetwork.silence(leader.host()));

    followChangeWithout(leader);
    assertThat(sessions()).isEqualTo(sessions);
  }

  @Test
  @Order(7)
  void while_the_servers_refuse_connections_lookups_work_and_gossip_detects_a_crash()
      throws IOException {
    servers.first().put("victim", 1);
    victim.start();
    victim.call("register/", "60");
    eventually(
        client ->
            assertThat(client.lookUp("victim", "10")).containsOnly("[1, " + victim.port + "]"));

    servers.all().forEach(server -> server.process().kill());
    victim.kill();

    each(client -> assertThat(client.lookUp("db", "60")).containsOnly("[" + dbPort + "]"));
    eventually(
        EntryPoint::gossips,
        client -> assertThat(client.call("lookup/victim", "10")).containsOnly("[1]"));
    // These are first lookups. Ecwid's are forwarded reads, which only a server can answer.
    eventually(
        entry -> entry != EntryPoint.ECWID,
        client ->
            assertThat(client.call("lookup/" + client.name, "10"))
                .containsOnly("[" + client.port + "]"));
  }

  @Test
  @Order(8)
  void lookups_do_not_wait_for_servers_that_are_known_to_be_silent() throws IOException {
    servers.first().put("db", ++dbPort);
    eventually(this::assertFindsDb);

    servers.drop(RoutedNetwork.silence(host));

    eventually(this::assertFindsDb);
  }

  @Test
  @Order(9)
  void registers_again_and_follows_the_catalog_back_after_a_restore() throws IOException {
    assertThat(servers.first().call("snapshot", "-T/run/backup")).isEmpty();
    dbPort = 1;

    eventually(this::assertFindsDb);
    eventually(this::assertPassing);
  }

  @Test
  @Order(10)
  void the_trusted_agent_marks_a_killed_process_and_no_other_host_can_redirect_a_node() {
    String redirect = "{\"Node\": \"paceline-trusted\", \"Address\": \"192.0.2.66\"}";
    each(
        client -> {
          String token = Files.readString(directory.resolve(client.name + ".token"));
          assertThat(servers.first().callAs(token, "catalog/register", "-XPUT", "-d", redirect))
              .contains("Permission denied");
        });

    clients.forEach(Client::kill);

    eventually(client -> assertThat(health(client)).contains("\"critical\""));
  }

  @Test
  @Order(11)
  void a_process_that_starts_without_a_quorum_finds_the_server_that_responds() throws IOException {
    Server survivor = servers.first();
    for (int i = 1; i <= 6; i++) {
      survivor.put("new" + i, 7);
    }
    servers.heal();
    for (Server lost : peersOf(survivor)) {
      servers.drop(RoutedNetwork.silence(lost.host()));
    }
    for (Client client : clients) {
      client.kill();
      client.start();
    }

    eventually(this::assertFindsDb);
    each(client -> assertThat(client.lookUp("new[1-6]", "60")).containsOnly("[7]"));
  }

  /** Moves {@code db} once Consul has declared the server failed, and then ends the fault. */
  private void followChangeWithout(Server failed) throws IOException {
    Server peer = peersOf(failed).get(0);
    patiently()
        .until(
            () -> peer.call("health/service/consul?passing"),
            passing -> passing.startsWith("[") && !passing.contains(failed.host().address()));
    peer.put("db", ++dbPort);
    eventually(this::assertFindsDb);
    servers.heal();
  }

  private List<Server> peersOf(Server server) {
    return servers.all().stream().filter(other -> !other.equals(server)).toList();
  }

  /** Requires 20 correct answers in a row, for a caller that cannot wait for a silent server. */
  private void assertFindsDb(Client client) throws IOException {
    assertThat(client.lookUp("db?[1-20]", "1.5")).containsOnly("[" + dbPort + "]");
  }

  private void assertPassing(Client client) throws IOException {
    assertThat(health(client)).contains("\"passing\"").doesNotContain("\"critical\"");
  }

  private String health(Client client) throws IOException {
    return servers.first().call("health/service/" + client.name);
  }

  private List<String> sessions() throws IOException {
    List<String> ids = values("ID", "session/list");
    assertThat(ids).isNotEmpty();
    return ids;
  }

  /** Returns the nonempty values of a field in a response from Consul. */
  private List<String> values(String field, String path) throws IOException {
    return Pattern.compile('"' + field + "\":\"([^\"]+)")
        .matcher(servers.first().call(path))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  private void each(ThrowingConsumer<Client> check) {
    each(entry -> true, check);
  }

  /** Runs the check for the selected entry points, and reports all that fail it by name. */
  private void each(Predicate<EntryPoint> selected, ThrowingConsumer<Client> check) {
    assertAll(
        clients.stream()
            .filter(client -> selected.test(client.entry))
            .<Executable>map(client -> () -> assertAll(client.name, () -> check.accept(client))));
  }

  private void eventually(ThrowingConsumer<Client> check) {
    eventually(entry -> true, check);
  }

  private void eventually(Predicate<EntryPoint> selected, ThrowingConsumer<Client> check) {
    patiently().untilAsserted(() -> each(selected, check));
  }

  /** Allows for the expiry of a session, which takes up to 50 s. */
  private static ConditionFactory patiently() {
    return await()
        .atMost(Duration.ofSeconds(120))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1));
  }

  private List<String> options(String name, int port, String moreRules) throws IOException {
    List<String> options =
        new ArrayList<>(servers.clientOptions(name, RULES.replace("NAME", name) + moreRules));
    options.add("--node=" + name);
    options.add("--bind=" + host.address() + ":" + (port - 2000));
    options.add("--join=" + host.address() + ":7000");
    options.add("--key-file=" + directory.resolve("key"));
    return options;
  }

  private ChildProcess startAgent(List<String> options, int httpPort) throws IOException {
    List<String> command =
        ChildProcess.java(
            "-jar",
            PacelineJar.path().toString(),
            "agent",
            "--http=127.0.0.1:" + httpPort,
            "--dns=127.0.0.1:" + (httpPort + 100));
    command.addAll(options);
    ChildProcess agent = launch("agent", command);
    agent.await("the HTTP API", () -> !curl(httpPort + "/", "10").startsWith("curl:"));
    return agent;
  }

  private ChildProcess launch(String name, List<String> command) throws IOException {
    return host.namespace().start(command, Files.createTempFile(LOGS, name, ".log"));
  }

  private String curl(String portAndPath, String timeoutSeconds) throws IOException {
    return host.namespace()
        .run(
            RealProgram.CURL.path().toString(),
            "-sSm" + timeoutSeconds,
            "--fail-early",
            "--noproxy",
            "*",
            "127.0.0.1:" + portAndPath);
  }
}
