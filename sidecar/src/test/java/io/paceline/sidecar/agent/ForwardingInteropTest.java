package io.paceline.sidecar.agent;

import static java.net.http.HttpRequest.BodyPublishers.ofString;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import io.paceline.testing.Randomized;
import io.paceline.testing.Secrets;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same generated requests to a real Consul server and through an agent, and expects the
 * same status, body and headers. The callers' tokens have generated allow and deny rules, and the
 * agent's own token can read less than some of them. Every write is idempotent, so that both
 * requests of a pair see the same state.
 */
@Interop
@Timeout(600)
class ForwardingInteropTest {
  private static final String ROOT = UUID.randomUUID().toString();
  private static final List<String> SERVICES = List.of("web", "web-admin", "db", "vault");
  private static final List<String> NODES = List.of("n1", "n2", "bastion");
  private static final List<String> KEYS = List.of("app/a", "app/b", "secret/key");

  private static final List<String> CATALOG_READS =
      List.of(
          "catalog/services",
          "catalog/nodes",
          "catalog/datacenters",
          "catalog/service/$SERVICE",
          "catalog/connect/$SERVICE",
          "catalog/node/$NODE",
          "catalog/node-services/$NODE",
          "health/service/$SERVICE",
          "health/service/$SERVICE",
          "health/checks/$SERVICE",
          "health/node/$NODE",
          "health/state/any",
          "health/state/critical");

  private static final List<String> OTHER_READS =
      List.of(
          "kv/$KEY",
          "kv/app/?recurse",
          "kv/?keys",
          "status/leader",
          "status/peers",
          "session/list",
          "coordinate/nodes",
          "acl/token/self",
          "acl/policies",
          "operator/raft/configuration",
          "config/service-defaults",
          "internal/ui/nodes",
          "no/such/endpoint");

  private static final List<String> PARAMETERS =
      List.of(
          "stale",
          "consistent",
          "passing",
          "tag=v1",
          "node-meta=rack:r1",
          "dc=dc1",
          "index=1&wait=20ms",
          "index=soon",
          "filter=Service.Port%20%3D%3D%208080",
          "filter=Node%20matches%20%22%5En%22");

  private final Random random = new Random();

  private record Request(String method, String target, String body) {
    /** Returns this request with the mode that the agent gives a blocking query spelled out. */
    Request explicit() {
      boolean staleByDefault =
          method.equals("GET")
              && target.matches("(catalog|health)/.*")
              && !target.matches("health/(state|checks|node)/.*")
              && target.contains("index=1")
              && !target.matches(".*[?&](stale|consistent).*");
      return staleByDefault ? with("stale") : this;
    }

    Request with(String parameter) {
      return new Request(method, target + (target.contains("?") ? "&" : "?") + parameter, body);
    }
  }

  private record Response(int status, Map<String, List<String>> headers, String body) {}

  @Randomized(budgetSeconds = 20)
  @Promise({"C3", "C5"})
  void agent_responds_exactly_as_a_server_does(long seed, @TempDir Path directory)
      throws Exception {
    random.setSeed(seed);
    // The streaming backend is off, because its views lag behind a write.
    try (ConsulProcess consul =
        ConsulProcess.startDev(
            ("-hcl=use_streaming_backend=false acl{enabled=true default_policy=\"deny\""
                    + " tokens{initial_management=\"%1$s\" agent=\"%1$s\" default=\"%1$s\"}}")
                .formatted(ROOT))) {
      fill(consul);
      List<String> tokens = createTokens(consul);
      String host = createToken(consul, "service \"web\" { policy = \"read\" }");
      consul.put("/v1/agent/token/default", "{\"Token\":\"\"}");
      String options =
          "--consul %s --consul-register false --consul-token-file %s"
              .formatted(consul.http(), Secrets.write(directory.resolve("token"), host));
      try (Agent agent = Agents.start("relay", options)) {
        compare(consul.http(), "127.0.0.1:" + agent.httpAddress().getPort(), tokens);
      }
    }
  }

  private void compare(String server, String agent, List<String> tokens) {
    Set<Integer> statuses = new HashSet<>();
    Set<String> headers = new HashSet<>();
    for (int i = 0; i < 150; i++) {
      Request request = request();
      // Every token asks in turn, so that a cache would have another token's response at hand.
      for (int caller = 0; caller < tokens.size(); caller++) {
        String token = tokens.get(caller);
        // The agent names the anonymous token, so that a server's default token never applies.
        // Two endpoints tell that from a request without a token in their response body.
        boolean showsToken = token.isEmpty() && request.target().matches("txn|acl/token/self.*");
        HttpRequest direct = toHttp(server, request.explicit(), showsToken ? "anonymous" : token);
        Response expected = send(direct);
        Response forwarded = send(toHttp(agent, request, token));
        if (!forwarded.equals(expected) && request.method().equals("GET")) {
          // The server updates its Raft statistics and its coordinate in the background. The
          // forwarded read must show the state either before or after such an update.
          expected = send(direct);
        }
        assertThat(forwarded).as("%s with token %d", request, caller).isEqualTo(expected);
        statuses.add(expected.status());
        headers.addAll(expected.headers().keySet());
      }
    }
    assertThat(statuses).as("the statuses that were compared").contains(200, 403, 404);
    assertThat(headers).contains("x-consul-index", "x-consul-results-filtered-by-acls");
  }

  private Request request() {
    int kind = random.nextInt(10);
    if (kind < 2) {
      return write();
    }
    String target =
        pick(kind < 7 ? CATALOG_READS : OTHER_READS)
            .replace("$SERVICE", respell(pick(SERVICES)))
            .replace("$NODE", respell(pick(NODES)))
            .replace("$KEY", respell(pick(KEYS)));
    Request read = new Request("GET", target, "");
    for (int i = random.nextInt(3); i > 0; i--) {
      read = read.with(pick(PARAMETERS));
    }
    return read;
  }

  private Request write() {
    String key = pick(KEYS);
    return switch (random.nextInt(5)) {
      case 0 -> new Request("PUT", "kv/" + key, "value " + random.nextInt(100));
      case 1 -> new Request("PUT", "kv/" + key + "?cas=1", "loses");
      case 2 -> new Request("DELETE", "kv/" + key, "");
      case 3 -> new Request("PUT", "txn", "[{\"KV\":{\"Verb\":\"get\",\"Key\":\"" + key + "\"}}]");
      default -> new Request("PUT", "catalog/register", instance(pick(NODES), pick(SERVICES)));
    };
  }

  /** Sometimes changes a name, because Consul's lookups ignore case and its ACL rules don't. */
  private String respell(String name) {
    return pick(List.of(name, name, name, name.toUpperCase(Locale.ROOT), name + "%2Dabsent"));
  }

  private String pick(List<String> values) {
    return values.get(random.nextInt(values.size()));
  }

  private void fill(ConsulProcess consul) throws IOException {
    for (String node : NODES) {
      for (String service : SERVICES) {
        assertThat(consul.put("/v1/catalog/register", instance(node, service))).contains("true");
      }
    }
    for (String key : KEYS) {
      assertThat(consul.put("/v1/kv/" + key, "first")).contains("true");
    }
  }

  /** Describes an instance. All have the same tag, because Consul lists tags in random order. */
  private String instance(String node, String service) {
    return """
        {"Node": "%1$s", "Address": "10.0.0.%3$d", "NodeMeta": {"rack": "r%3$d"},
         "Service": {"Service": "%2$s", "Port": %4$d, "Tags": ["v1"]},
         "Check": {"CheckID": "%2$s", "Name": "c", "ServiceID": "%2$s", "Status": "%5$s"}}\
        """
        .formatted(
            node,
            service,
            NODES.indexOf(node) + 1,
            8080 + random.nextInt(2),
            pick(List.of("passing", "passing", "warning", "critical")));
  }

  private List<String> createTokens(ConsulProcess consul) throws IOException {
    String allButVault =
        """
        service_prefix "" { policy = "read" }   service "vault" { policy = "deny" }
        node_prefix "" { policy = "read" }   node "bastion" { policy = "deny" }
        key_prefix "" { policy = "write" }   key_prefix "secret/" { policy = "deny" }
        """;
    List<String> tokens =
        new ArrayList<>(List.of(ROOT, "", "unknown", createToken(consul, allButVault)));
    for (int i = 0; i < 3; i++) {
      String rules = rules("service", SERVICES) + rules("node", NODES) + rules("key", KEYS);
      tokens.add(createToken(consul, rules));
    }
    return tokens;
  }

  private String rules(String resource, List<String> names) {
    List<String> policies = List.of("read", "write", "deny");
    String rule = "%s \"%s\" { policy = \"%s\" }\n";
    return rule.formatted(resource + "_prefix", "", pick(policies))
        + rule.formatted(resource + "_prefix", pick(names).substring(0, 1), pick(policies))
        + rule.formatted(resource, pick(names), pick(policies));
  }

  private static String createToken(ConsulProcess consul, String rules) throws IOException {
    String secret = UUID.randomUUID().toString();
    String policy = "p" + UUID.randomUUID();
    consul.put("/v1/acl/policy", new Gson().toJson(Map.of("Name", policy, "Rules", rules)));
    String token = "{\"SecretID\":\"%s\",\"Policies\":[{\"Name\":\"%s\"}]}";
    assertThat(consul.put("/v1/acl/token", token.formatted(secret, policy))).contains(secret);
    return secret;
  }

  /** Builds a request, with the token in one of the three places where Consul looks for it. */
  private HttpRequest toHttp(String address, Request request, String token) {
    int place = token.isEmpty() ? -1 : random.nextInt(3);
    String target = (place == 0 ? request.with("token=" + token) : request).target();
    HttpRequest.Builder http =
        HttpRequest.newBuilder(URI.create("http://" + address + "/v1/" + target))
            .method(request.method(), ofString(request.body()));
    if (place == 1) {
      http.header("X-Consul-Token", token);
    } else if (place == 2) {
      http.header("Authorization", "Bearer " + token);
    }
    return http.build();
  }

  private static Response send(HttpRequest request) {
    HttpResponse<String> response = Http.CLIENT.sendAsync(request, BodyHandlers.ofString()).join();
    Map<String, List<String>> headers = new TreeMap<>();
    response
        .headers()
        .map()
        .forEach((name, all) -> headers.put(name.toLowerCase(Locale.ROOT), all));
    headers.keySet().removeIf(name -> !name.matches("x-consul-.*|content-type"));
    return new Response(response.statusCode(), headers, response.body());
  }
}
