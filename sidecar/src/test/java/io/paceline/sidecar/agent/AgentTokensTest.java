package io.paceline.sidecar.agent;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.access.Permissions;
import io.paceline.http.internal.registration.ScopedRegistry;
import io.paceline.sidecar.cli.Agents;
import io.paceline.sidecar.cli.PacelineCommand;
import io.paceline.sidecar.http.HttpTokens;
import io.paceline.testing.Http;
import io.paceline.testing.Promise;
import io.paceline.testing.Secrets;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentTokensTest {
  /** Maps route patterns to the permission they should require. The first match wins. */
  private static final List<Map.Entry<String, Permission>> POLICY =
      List.of(
          Map.entry("GET /(|ui/?|healthz|readyz|v1/paceline/owner-token)", Permission.NONE),
          Map.entry("\\* /v1/(operator|paceline)/keyring", Permission.KEYS),
          Map.entry("GET /(debug/.*|v1/agent/monitor)", Permission.OPERATE),
          Map.entry("GET .*", Permission.READ),
          Map.entry(
              "PUT /v1/(agent/(service/|check/|maintenance)|catalog/|paceline/(drain|lease|ack)).*",
              Permission.REGISTER),
          // These routes return 501 or are forwarded to Consul. See ForwardedPermissionsTest.
          Map.entry(
              "\\* /v1/(kv/|session/|txn|query/?|acl/|agent/(token|connect)/|operator/|snapshot"
                  + "|coordinate/datacenters|connect/|config/?|discovery-chain/|peering(/|s)"
                  + "|catalog/gateway-services/|exported-services)",
              Permission.READ),
          Map.entry(".*", Permission.OPERATE));

  @TempDir Path directory;

  @Test
  @Promise({"T3", "T9"})
  void every_route_declares_the_permission_of_its_kind_and_is_refused_without_it()
      throws Exception {
    Path tokens = tokens(line("read") + line("register:*"));
    try (Agent agent =
        Agents.start("a", "--diagnostics --allow-unencrypted --http-tokens " + tokens)) {
      assertThat(agent.routePermissions()).hasSizeGreaterThan(60);
      for (Map.Entry<String, Permission> route : agent.routePermissions().entrySet()) {
        Permission permission = route.getValue();
        assertThat(permission).as(route.getKey()).isEqualTo(expected(route.getKey()));
        List<String> lacking =
            switch (permission) {
              case NONE -> List.of();
              case READ -> List.of("unknown", "register:*");
              case REGISTER -> List.of("unknown", "read");
              case OPERATE, KEYS -> List.of("unknown", "read", "register:*");
            };
        for (String token : lacking) {
          String request = route.getKey().replace("*", "GET");
          assertThat(status(agent, request, token)).as("%s by %s", request, token).isEqualTo(403);
        }
      }
    }
  }

  private static Permission expected(String route) {
    return POLICY.stream()
        .filter(rule -> Pattern.matches(rule.getKey(), route))
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  @Test
  @Promise("T4")
  void handlers_change_the_registry_only_within_the_scope_of_their_client() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(ScopedRegistry.class)
        .should()
        .callMethodWhere(
            target(nameMatching("change|report|register|update|drain|drainAll|deregister"))
                .and(target(owner(assignableTo(ServiceRegistry.class)))))
        .check(
            new ClassFileImporter()
                .withImportOption(new DoNotIncludeTests())
                .importPackages("io.paceline.http", "io.paceline.sidecar.api"));
  }

  @Test
  @Promise({"T5", "T6"})
  void a_reload_revokes_a_deleted_token_and_the_agents_user_needs_no_token() throws Exception {
    Path tokens = tokens(line("read") + line("operate"));
    try (Agent agent = Agents.start("a", "--allow-unencrypted --http-tokens " + tokens)) {
      assertThat(status(agent, "GET /metrics", "read")).isEqualTo(200);
      Files.writeString(tokens, line("operate"));
      assertThat(status(agent, "PUT /v1/agent/reload", "operate")).isEqualTo(200);
      assertThat(status(agent, "GET /metrics", "read")).isEqualTo(403);

      String address = "127.0.0.1:" + agent.httpAddress().getPort();
      assertThat(PacelineCommand.run(List.of("maint", "--all", "--http-addr", address))).isZero();
    }
  }

  @Test
  @Promise("T3")
  void anonymous_permissions_are_configurable() throws Exception {
    try (Agent agent = Agents.start("a", "--allow-unencrypted --http-anonymous read")) {
      assertThat(status(agent, "GET /metrics", "")).isEqualTo(200);
      assertThat(status(agent, "PUT /v1/agent/leave", "")).isEqualTo(403);
    }
  }

  @Test
  @Promise({"T1", "T3", "T2"})
  void the_default_permissions_reach_neither_the_keys_nor_another_web_site() throws Exception {
    try (Agent agent = Agents.start("a", "--http-anonymous operate")) {
      assertThat(status(agent, "GET /v1/operator/keyring", "")).isEqualTo(403);

      String self = "http://127.0.0.1:" + agent.httpAddress().getPort() + "/v1/agent/self";
      for (String method : List.of("GET", "OPTIONS")) {
        HttpResponse<String> response = Http.send(method, self, "", "Origin", "http://example.org");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Access-Control-Allow-Origin")).isEmpty();
      }
    }
  }

  private Path tokens(String lines) throws IOException {
    return Secrets.write(directory.resolve("tokens"), lines);
  }

  /**
   * Returns a token file line that grants the given permissions and uses the same string as its
   * secret.
   */
  private static String line(String permissions) {
    return HttpTokens.line(
        permissions.replaceAll("\\W", ""), permissions, Permissions.parse(permissions));
  }

  private static int status(Agent agent, String request, String token) throws Exception {
    String[] methodAndPath = request.split(" ", 2);
    String uri = "http://127.0.0.1:" + agent.httpAddress().getPort() + methodAndPath[1];
    return Http.send(methodAndPath[0], uri, "", "X-Consul-Token", token).statusCode();
  }
}
