package io.paceline.faults.testbed;

import io.paceline.faults.history.Fact.ConsulErased;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.TokenRevoked;
import io.paceline.faults.history.Recorder;
import io.paceline.faults.history.Recorder.OpenOutage;
import io.paceline.faults.history.Reply;
import io.paceline.testing.RealProgram;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Real Consul servers with data directories and default-deny ACLs. As a registrar, this class
 * writes directly to the catalog, as an operator would for a managed database. Such a service
 * exists only in Consul. Only one fault at a time may use the cluster.
 */
public final class ConsulCluster implements Registrar, Lookup {
  /** A fault that affects some of the servers. */
  public interface Disturbance {
    void run(List<Machine> leaderFirst) throws IOException;
  }

  static final String MEMBER_TOKEN = "22222222-2222-2222-2222-222222222222";

  /**
   * The maximum staleness of a Consul read. It is set below the deadline by which members must mark
   * answers as stale.
   */
  static final int MAX_STALE_SECONDS = 10;

  private static final String OPERATOR_TOKEN = "11111111-1111-1111-1111-111111111111";
  private static final String MEMBER_ACCESSOR = "33333333-3333-3333-3333-333333333333";
  private static final String EXTERNAL_NODE = "external";
  private static final String TLS_NAME = "server.paris.consul";
  private static final int RAFT_PORT = 8300;
  private static final int GOSSIP_PORT = 8301;
  private static final int TLS_PORT = 8443;

  /** The ACL rules from docs/guide/consul.md. */
  private static final String MEMBER_RULES =
      """
      node_prefix "" { policy = "read" }
      node_prefix "paceline-" { policy = "write" }
      session_prefix "paceline-" { policy = "write" }
      service_prefix "" { policy = "write" }
      key_prefix "paceline/" { policy = "write" }
      """;

  private interface Call<T> {
    T at(LocalHttp server) throws IOException;
  }

  private final List<Machine> servers;
  private final Set<Mode> modes;
  private final Recorder recorder;
  private final TestCa authority;
  private final TestCa.Issued certificate;
  private volatile int preferred;

  /** Creates the cluster without starting it. */
  ConsulCluster(List<Machine> servers, Set<Mode> modes, Path directory, Recorder recorder)
      throws IOException {
    this.servers = servers;
    this.modes = modes;
    this.recorder = recorder;
    authority = new TestCa(Files.createDirectory(directory.resolve("consul-tls")), "consul");
    certificate = authority.issue(TLS_NAME);
  }

  List<Machine> servers() {
    return servers;
  }

  /** Returns the machine that hosts the Consul-only service. */
  Machine externalHost() {
    return servers.get(0);
  }

  /** Returns the command-line options that a member needs to connect to the servers. */
  List<String> clientOptions() {
    if (!modes.contains(Mode.CONSUL_TLS)) {
      return List.of("--consul=" + String.join(",", addresses(one -> http(one).port())));
    }
    return List.of(
        "--consul=" + String.join(",", addresses(one -> TLS_PORT)),
        "--consul-ca-file=" + authority.file(),
        "--consul-tls-server-name=" + TLS_NAME);
  }

  private List<String> addresses(ToIntFunction<Machine> port) {
    return servers.stream().map(one -> one.endpoint(port.applyAsInt(one))).toList();
  }

  private static LocalHttp http(Machine server) {
    return new LocalHttp(server, Map.of("X-Consul-Token", OPERATOR_TOKEN));
  }

  Machine.Daemon daemon(Machine server) {
    return new Machine.Daemon() {
      @Override
      public List<String> command() {
        return commandOf(server);
      }

      @Override
      public boolean responds() throws IOException {
        return http(server).get("/v1/status/leader").status() == 200;
      }
    };
  }

  private List<String> commandOf(Machine server) {
    List<String> command = new ArrayList<>();
    command.addAll(
        List.of(
            RealProgram.CONSUL.path().toString(),
            "agent",
            "-server",
            "-bootstrap-expect=" + servers.size(),
            "-retry-interval=1s",
            "-node=" + server.name(),
            "-datacenter=" + server.datacenter(),
            "-bind=" + server.address(),
            "-client=" + (server.lan().isIpv6() ? "::" : "0.0.0.0"),
            "-http-port=" + http(server).port(),
            "-hcl=ports{dns=-1 serf_wan=-1 grpc_tls=-1}",
            "-data-dir=" + Machine.DATA,
            "-hcl=connect{enabled=false} performance{raft_multiplier=2} disable_update_check=true",
            "-hcl=autopilot{min_quorum=%d}".formatted(servers.size()),
            "-hcl=acl{enabled=true default_policy=\"deny\" tokens{initial_management=\"%s\"}}"
                .formatted(OPERATOR_TOKEN)));
    if (modes.contains(Mode.CONSUL_TLS)) {
      command.add("-https-port=" + TLS_PORT);
      command.add(
          "-hcl=tls{https{cert_file=\"%s\" key_file=\"%s\"}}"
              .formatted(certificate.certificate(), certificate.key()));
    }
    servers.stream()
        .filter(other -> other != server)
        .forEach(other -> command.add("-retry-join=" + other.endpoint(GOSSIP_PORT)));
    return command;
  }

  /**
   * Sends a request to one server. After a failure, the next request goes to a different server.
   */
  private <T> T call(Call<T> call) throws IOException {
    int index = preferred;
    try {
      return call.at(http(servers.get(index)));
    } catch (IOException e) {
      preferred = (index + 1) % servers.size();
      throw e;
    }
  }

  private String get(String path) throws IOException {
    return call(server -> server.get(path).ok());
  }

  private void put(String path, Object body) throws IOException {
    call(server -> server.put(path, body).ok());
  }

  /**
   * Injects a fault, then waits until Consul has a leader and the members' ACL token exists again.
   */
  public void disturb(Disturbance fault) throws IOException {
    List<Machine> leaderFirst = new ArrayList<>();
    Retry.until(
        "Consul has a leader",
        () -> {
          String leader = get("/v1/status/leader");
          servers.stream()
              .filter(one -> leader.contains(one.endpoint(RAFT_PORT).replace(":0:0:0:0:", "::")))
              .forEach(leaderFirst::add);
          return !leaderFirst.isEmpty();
        });
    servers.stream().filter(one -> one != leaderFirst.get(0)).forEach(leaderFirst::add);
    OpenOutage outage = recorder.begin(Outage.CONSUL, Outage.Kind.UNREACHABLE);
    try {
      fault.run(leaderFirst);
      grantToken();
    } finally {
      outage.end();
    }
  }

  /** Deletes the data of all servers, which must be stopped. */
  public void eraseData() throws IOException {
    for (Machine server : servers) {
      server.eraseData();
    }
    recorder.add(new ConsulErased(recorder.nowMillis()));
  }

  /** Creates the members' token if it does not exist. Requires a Consul leader. */
  void grantToken() throws IOException {
    Map<String, Object> token =
        Map.of(
            "AccessorID", MEMBER_ACCESSOR,
            "SecretID", MEMBER_TOKEN,
            "Policies", List.of(Map.of("Name", "members")));
    Retry.untilDone(
        "Consul has the members' token",
        () -> {
          if (!get("/v1/acl/policies").contains("\"members\"")) {
            put("/v1/acl/policy", Map.of("Name", "members", "Rules", MEMBER_RULES));
          }
          if (!hasToken()) {
            put("/v1/acl/token", token);
          }
        });
  }

  /**
   * Deletes the members' token. Call this only within {@link #disturb}, which creates the token
   * again.
   */
  public void revokeToken() throws IOException {
    recorder.add(new TokenRevoked(recorder.nowMillis()));
    Retry.untilDone(
        "the members' token is deleted",
        () -> {
          if (hasToken()) {
            call(server -> server.send("DELETE", "/v1/acl/token/" + MEMBER_ACCESSOR, null).ok());
          }
        });
  }

  private boolean hasToken() throws IOException {
    return get("/v1/acl/tokens").contains(MEMBER_ACCESSOR);
  }

  /** Looks up the service with a consistent read from the leader. */
  @Override
  public Reply find(String service) throws IOException {
    return call(server -> new HealthQuery(server).findConsistent(service));
  }

  /**
   * Registers the instance unless it has a tombstone. A paused server applies pending writes when
   * it resumes, so a delayed registration could otherwise undo a deregistration.
   */
  @Override
  public void register(Deployment deployment) throws IOException {
    Map<String, Object> service =
        Map.of("ID", deployment.id(), "Service", deployment.service(), "Port", deployment.port());
    Map<String, Object> node = Map.of("Node", EXTERNAL_NODE, "Address", externalHost().address());
    put(
        "/v1/txn",
        List.of(
            Map.of("KV", Map.of("Verb", "check-not-exists", "Key", tombstone(deployment))),
            Map.of("Node", Map.of("Verb", "set", "Node", node)),
            Map.of("Service", Map.of("Verb", "set", "Node", EXTERNAL_NODE, "Service", service))));
  }

  @Override
  public void deregister(Deployment deployment) throws IOException {
    put("/v1/kv/" + tombstone(deployment), true);
    put("/v1/catalog/deregister", Map.of("Node", EXTERNAL_NODE, "ServiceID", deployment.id()));
  }

  private static String tombstone(Deployment deployment) {
    return "deregistered/" + deployment.id();
  }
}
