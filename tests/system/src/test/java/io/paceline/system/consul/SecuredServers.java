package io.paceline.system.consul;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.RealProgram;
import io.paceline.testing.RoutedNetwork;
import io.paceline.testing.RoutedNetwork.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** Three Consul servers on hosts of their own, with mutual TLS and default-deny ACLs. */
final class SecuredServers {
  private static final String OPERATOR = UUID.randomUUID().toString();
  private static final String SETTINGS =
      """
      -hcl=server = true
      bootstrap_expect = 3
      disable_update_check = true
      connect { enabled = false }
      performance { raft_multiplier = 3 }
      autopilot { cleanup_dead_servers = false }
      acl { enabled = true, default_policy = "deny", tokens { initial_management = "%1$s", agent = "%1$s" } }
      addresses { https = "0.0.0.0" }
      ports { https = 8501, grpc_tls = -1, serf_wan = -1 }
      tls { https {
        verify_incoming = true
        ca_file = "%2$s/consul-agent-ca.pem"
        cert_file = "%2$s/dc1-server-consul-0.pem"
        key_file = "%2$s/dc1-server-consul-0-key.pem"
      } }
      """;

  /** A client agent whose catalog reads are stale by default, as Paceline's are. */
  private static final String AGENT_SETTINGS =
      """
      -hcl=disable_update_check = true
      discovery_max_stale = "1h"
      acl { enabled = true, default_policy = "deny", tokens { agent = "%1$s", default = "%1$s" } }
      """;

  /** Like most TCP balancers, it accepts a connection and closes it if it has no backend. */
  private static final String BALANCER =
      """
      global
        maxconn 500
      listen consul
        mode tcp
        timeout connect 5s
        timeout client 11m
        timeout server 11m
        bind :8501
        server only %s:8501
      """;

  /** A server, which the operator calls from its own host, where no network fault interferes. */
  record Server(Host host, ChildProcess process) {
    String call(String path, String... options) throws IOException {
      return callAs(OPERATOR, path, options);
    }

    String callAs(String token, String path, String... options) throws IOException {
      Stream<String> curl =
          Stream.of(
              RealProgram.CURL.path().toString(),
              "-sSm10",
              "--noproxy",
              "*",
              "-HX-Consul-Token:" + token,
              "127.0.0.1:8500/v1/" + path);
      return host.namespace()
          .run(Stream.concat(curl, Stream.of(options)).toArray(String[]::new))
          .strip();
    }

    /** Registers the only external instance of a service, as soon as there is a leader. */
    void put(String service, int port) {
      String body =
          """
          {"Node": "external", "Address": "192.0.2.1", "Service": {"Service": "%s", "Port": %d}}"""
              .formatted(service, port);
      await().until(() -> call("catalog/register", "-XPUT", "-d", body), "true"::equals);
    }
  }

  private final RoutedNetwork network;
  private final Path directory;
  private final List<Server> servers = new ArrayList<>();
  private final List<String> rules = new ArrayList<>();
  private final List<ChildProcess> tracers = new ArrayList<>();

  SecuredServers(RoutedNetwork network, Path directory, Path logs) throws IOException {
    this.network = network;
    this.directory = directory;
    ConsulProcess.tls(directory, "ca", "create");
    ConsulProcess.tls(directory, "cert", "create", "-server");
    ConsulProcess.tls(directory, "cert", "create", "-client");
    for (String name : List.of("server1", "server2", "server3")) {
      Host host = network.addHost();
      List<String> command = command(name, host, SETTINGS.formatted(OPERATOR, directory));
      servers.add(new Server(host, host.namespace().start(command, logs.resolve(name + ".log"))));
    }
    heal();
  }

  private List<String> command(String node, Host host, String settings) {
    return List.of(
        RealProgram.CONSUL.path().toString(),
        "agent",
        "-node=" + node,
        "-bind=" + host.address(),
        "-data-dir=/run/consul",
        "-retry-interval=1s",
        "-retry-join=" + (servers.isEmpty() ? host : first().host()).address(),
        settings);
  }

  /**
   * Returns the command of a Consul client agent, whose token {@link #clientOptions} has created.
   */
  List<String> agentCommand(String name, Host host) throws IOException {
    return command(name, host, AGENT_SETTINGS.formatted(token(name)));
  }

  /** Starts a TCP load balancer in front of one server, and returns its address. */
  String balancerFor(Server server) throws IOException {
    Host host = network.addHost();
    String config = host.namespace().write("haproxy", BALANCER.formatted(server.host().address()));
    host.namespace()
        .start(RealProgram.HAPROXY.path().toString(), "-db", "-f", config)
        .await("the balancer", () -> !sockets(host, "listening").isEmpty());
    return host.address();
  }

  List<Server> all() {
    return servers;
  }

  Server first() {
    return servers.get(0);
  }

  Server leader() throws IOException {
    String address = first().call("status/leader");
    return servers.stream()
        .filter(server -> address.contains(server.host().address()))
        .findAny()
        .orElseThrow();
  }

  /** Creates a token with the given ACL rules, and returns the options of a client that has it. */
  List<String> clientOptions(String name, String policy) throws IOException {
    String secret = UUID.randomUUID().toString();
    create("acl/policy", Map.of("Name", name, "Rules", policy));
    create("acl/token", Map.of("SecretID", secret, "Policies", List.of(Map.of("Name", name))));
    return List.of(
        "--consul=" + addresses(),
        "--consul-ca-file=" + directory.resolve("consul-agent-ca.pem"),
        "--consul-cert-file=" + directory.resolve("dc1-client-consul-0.pem"),
        "--consul-key-file=" + directory.resolve("dc1-client-consul-0-key.pem"),
        "--consul-tls-server-name=server.dc1.consul",
        "--consul-token-file=" + Files.writeString(directory.resolve(name + ".token"), secret));
  }

  String token(String name) throws IOException {
    return Files.readString(directory.resolve(name + ".token"));
  }

  private String addresses() {
    return servers.stream().map(server -> server.host().address()).collect(joining(","));
  }

  private void create(String path, Map<String, ?> body) throws IOException {
    assertThat(first().call(path, "-XPUT", "-d", new Gson().toJson(body))).contains("CreateIndex");
  }

  /** Drops packets until {@link #heal}. */
  void drop(List<String> packets) throws IOException {
    network.add(packets);
    rules.addAll(packets);
  }

  /** Delays each disk sync by 3 s until {@link #heal}. A write needs several of them. */
  void slowDownDisks() throws IOException {
    for (Server server : servers) {
      ChildProcess tracer =
          server
              .host()
              .namespace()
              .start(
                  RealProgram.STRACE.path().toString(),
                  "--follow-forks",
                  "--output=/dev/null",
                  "--trace=fdatasync",
                  "--inject=fdatasync:delay_enter=3s",
                  "--attach=" + server.process().pid());
      tracers.add(tracer.awaitOutput("attached"));
    }
  }

  /**
   * Returns the connections that clients have closed while a server still works on their requests.
   * They count against the limit of 200 per client address.
   */
  List<String> abandonedConnections() throws IOException {
    List<String> all = new ArrayList<>();
    for (Server server : servers) {
      all.addAll(sockets(server.host(), "close-wait"));
    }
    return all;
  }

  /**
   * Returns the local address, the peer's address and the process of each TCP socket in a state.
   */
  static List<String> sockets(Host host, String state) throws IOException {
    return host.namespace()
        .run(RealProgram.SS.path().toString(), "-Htnp", "state", state)
        .lines()
        .map(line -> String.join(" ", line.replaceFirst("^[0-9]+ +[0-9]+ +", "").split(" +")))
        .toList();
  }

  /** Ends all faults, and waits until each server has caught up with a leader. */
  void heal() throws IOException {
    network.remove(rules);
    rules.clear();
    tracers.forEach(ChildProcess::kill);
    tracers.clear();
    for (Server server : servers) {
      if (!server.process().isRunning()) {
        server.process().startAgain();
      }
    }
    String mark = UUID.randomUUID().toString();
    for (Server server : servers) {
      await()
          .pollInterval(Duration.ofMillis(500))
          .untilAsserted(
              () -> {
                // By itself, Consul tries to reach a failed peer only every 30 s.
                server.call("agent/join/{%s}".formatted(addresses()), "-XPUT");
                assertThat(server.call("kv/mark", "-XPUT", "-d", mark)).isEqualTo("true");
                assertThat(server.call("kv/mark?stale&raw")).isEqualTo(mark);
              });
    }
  }
}
