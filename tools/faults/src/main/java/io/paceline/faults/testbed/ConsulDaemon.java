package io.paceline.faults.testbed;

import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A real Consul server with a data directory and default-deny ACLs. As a registrar it writes to the
 * catalog directly, as for a managed database: such a service exists only in Consul.
 */
final class ConsulDaemon implements Machine.Daemon, Registrar {
  static final String MEMBER_TOKEN = "22222222-2222-2222-2222-222222222222";

  /** Below the bound within which a member must mark its answers. */
  static final int MAX_STALE_SECONDS = 10;

  private static final String OPERATOR_TOKEN = "11111111-1111-1111-1111-111111111111";
  private static final String MEMBER_ACCESSOR = "33333333-3333-3333-3333-333333333333";
  private static final String EXTERNAL_NODE = "external";

  /** Those of consul-agentless/README.md, for any member and any service. */
  private static final String MEMBER_RULES =
      """
      node_prefix "" { policy = "read" }
      node_prefix "paceline-" { policy = "write" }
      session_prefix "paceline-" { policy = "write" }
      service_prefix "" { policy = "write" }
      """;

  private final LocalHttp http;

  ConsulDaemon(Machine machine) {
    http = new LocalHttp(machine, Map.of("X-Consul-Token", OPERATOR_TOKEN));
  }

  String address() {
    return http.machine().address() + ":" + http.port();
  }

  Lookup catalog() {
    return new HealthQuery(http);
  }

  @Override
  public List<String> command() {
    return List.of(
        RealProgram.CONSUL.path().toString(),
        "agent",
        "-server",
        "-bootstrap",
        "-node=" + http.machine().name(),
        "-datacenter=" + http.machine().datacenter(),
        "-bind=" + http.machine().address(),
        "-client=0.0.0.0",
        "-http-port=" + http.port(),
        "-data-dir=" + Machine.DATA,
        "-hcl=connect{enabled=false} performance{raft_multiplier=1} disable_update_check=true",
        "-hcl=acl{enabled=true default_policy=\"deny\" tokens{initial_management=\"%s\"}}"
            .formatted(OPERATOR_TOKEN));
  }

  /** A new server gets the members' token before it counts as started. */
  @Override
  public boolean responds() throws IOException {
    grantToken();
    return true;
  }

  void grantToken() throws IOException {
    if (!http.get("/v1/acl/policies").ok().contains("\"members\"")) {
      http.put("/v1/acl/policy", Map.of("Name", "members", "Rules", MEMBER_RULES)).ok();
    }
    if (!http.get("/v1/acl/tokens").ok().contains(MEMBER_ACCESSOR)) {
      Map<String, Object> token =
          Map.of(
              "AccessorID", MEMBER_ACCESSOR,
              "SecretID", MEMBER_TOKEN,
              "Policies", List.of(Map.of("Name", "members")));
      http.put("/v1/acl/token", token).ok();
    }
  }

  void revokeToken() throws IOException {
    if (http.get("/v1/acl/tokens").ok().contains(MEMBER_ACCESSOR)) {
      http.send("DELETE", "/v1/acl/token/" + MEMBER_ACCESSOR, null).ok();
    }
  }

  @Override
  public void register(Deployment deployment) throws IOException {
    Map<String, Object> service =
        Map.of("ID", deployment.id(), "Service", deployment.service(), "Port", deployment.port());
    String address = http.machine().address();
    http.put(
            "/v1/catalog/register",
            Map.of("Node", EXTERNAL_NODE, "Address", address, "Service", service))
        .ok();
  }

  @Override
  public void deregister(Deployment deployment) throws IOException {
    http.put("/v1/catalog/deregister", Map.of("Node", EXTERNAL_NODE, "ServiceID", deployment.id()))
        .ok();
  }
}
