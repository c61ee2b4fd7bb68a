package io.paceline.system.deploy;

import static org.awaitility.Awaitility.await;

import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/**
 * A typical Consul installation before migrating to Paceline: a server and agents running under
 * systemd, with mutual TLS and default-deny ACLs.
 */
final class ConsulInstallation {
  private static final String READ =
      "service_prefix \"\" { policy = \"read\" } node_prefix \"\" { policy = \"read\" }\n";
  private static final List<String> CLIENT_FILES =
      List.of("consul-agent-ca.pem", "dc1-client-consul-0.pem", "dc1-client-consul-0-key.pem");

  private final String managementToken = UUID.randomUUID().toString();
  private final InitSystem server;
  private final String serverAddress;

  /** Starts the server, with the given settings for its HTTPS API. */
  ConsulInstallation(InitSystem server, String address, String api) throws IOException {
    this.server = server;
    this.serverAddress = address;
    server.copy(RealProgram.CONSUL.path(), "/usr/local/bin/consul");
    server.sh(
        "consul tls ca create; consul tls cert create -server; consul tls cert create -client");
    start(
        server,
        "server",
        """
        server = true
        bootstrap = true
        acl { tokens { initial_management = "%s" } }
        %s
        """
            .formatted(managementToken, api));
    await().untilAsserted(() -> asOperator(server, "consul acl token read -self"));
    createPolicy("reader", "");
    createPolicy("web", "service \"web\" { policy = \"write\" }");
  }

  /**
   * Starts a Consul agent with the host's service definitions and installs the same certificates
   * for Paceline.
   */
  void startAgent(InitSystem host) throws IOException {
    host.copy(RealProgram.CONSUL.path(), "/usr/local/bin/consul");
    for (String file : CLIENT_FILES) {
      host.copy(server.file("/srv/" + file), "/srv/" + file);
      host.sh("install -o paceline -m 600 " + file + " /etc/paceline");
    }
    host.sh("echo " + serverAddress + " consul.example.net >>/etc/hosts");
    host.sh("cp -r /etc/paceline/services /etc/consul.d");
    start(
        host,
        "client",
        """
        retry_join = ["consul.example.net"]
        acl { tokens { default = "%s" } }
        """
            .formatted(managementToken));
    // These ACL rules come from docs/guide/consul.md. They omit the "web" service, which must
    // be registered with the application's own token.
    createPolicy(
        host.name(),
        """
        node_prefix "web-" { policy = "write" }
        session_prefix "" { policy = "read" }
        session "%1$s" { policy = "write" }
        key "paceline/%1$s" { policy = "write" }
        service "db" { policy = "write" }
        """
            .formatted(host.name()));
  }

  private void start(InitSystem host, String role, String settings) {
    host.write("/etc/consul.d/" + role + ".hcl", settings);
    host.write(
        "/etc/consul.d/common.hcl",
        """
        data_dir = "/var/lib/consul"
        disable_update_check = true
        acl { enabled = true, default_policy = "deny", tokens { agent = "%s" } }
        tls {
          defaults {
            ca_file = "/srv/consul-agent-ca.pem"
            cert_file = "/srv/dc1-%s-consul-0.pem"
            key_file = "/srv/dc1-%2$s-consul-0-key.pem"
            verify_incoming = true
            verify_outgoing = true
          }
        }
        """
            .formatted(managementToken, role));
    host.startUnit("consul", "[Service]\nExecStart=consul agent -config-dir /etc/consul.d");
  }

  private void createPolicy(String name, String rules) {
    asOperator(
        server, "consul acl policy create -name %s -rules '%s'".formatted(name, READ + rules));
  }

  /**
   * Creates a token with the given policy, which is {@code web} (for the application), {@code
   * reader} (for DNS) or a host name.
   */
  String createToken(String policy) {
    String secret = UUID.randomUUID().toString();
    asOperator(server, "consul acl token create -policy-name " + policy + " -secret " + secret);
    return secret;
  }

  void deleteToken(String secret) {
    String accessor =
        "consul acl token read -self -token " + secret + " | sed -n 's/^AccessorID: *//p'";
    asOperator(server, "consul acl token delete -id $(" + accessor + ")");
  }

  /** Returns the nodes that provide the given service, according to the Consul server. */
  List<String> nodesOf(String service) {
    String list = "consul catalog nodes -service " + service + " | cut -d ' ' -f 1";
    return asOperator(server, list).lines().skip(1).toList();
  }

  /** Runs commands on a host with the management token set in the environment. */
  String asOperator(InitSystem host, String commands) {
    return host.sh("export CONSUL_HTTP_TOKEN=" + managementToken + "\n" + commands);
  }
}
