package io.paceline.http.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ServiceToken;
import io.paceline.consul.internal.client.ConsulConnection;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.LoadedConfig;
import io.paceline.http.internal.HttpApi;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.access.TestClient;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests ACL decisions that don't require a Consul server. The agent's tests use a real server. */
class ConsulAclsTest {
  private static final String SECRET = "5f1c0de5-3ec2-4e7a-9d55-0b6a7f3c1e42";

  private final TestAgent agent = new TestAgent("a");
  private final TestClient client = new TestClient("operate");
  private final ConsulConnection servers =
      ConsulConnection.of(
          LoadedConfig.builder("127.0.0.1:1").token(ConsulToken.of(SECRET)).build());
  private final ConsulAcls acls =
      new ConsulAcls(servers, ConsulToken.NONE, false, Optional.of("a"));
  private final HttpApi api =
      HttpApi.builder(agent.node.catalog(), agent.registry(), "a").acls(acls).build();

  @AfterEach
  void close() {
    acls.close();
    servers.close();
    agent.close();
  }

  @Test
  @Promise("C3")
  void a_caller_without_a_token_cannot_change_a_service_whose_registration_is_still_queued() {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    var registered =
        agent
            .registry()
            .change(
                draft -> {
                  gate.join();
                  draft.register(
                      ServiceInstance.builder("db").port(0).id("db-1").build(), List.of());
                  return true;
                });
    List<CompletableFuture<HttpReply>> replies =
        List.of(
            put("service/maintenance/db-1?enable=true", ""),
            put("check/register", "{'Name': 'c', 'ServiceID': 'db-1', 'TTL': '1h'}"),
            api.handle(client.call("PUT", "/v1/paceline/drain", "")).toCompletableFuture(),
            put("service/deregister/db-1", ""));
    gate.complete(null);
    registered.join();

    assertThat(replies).extracting(reply -> reply.join().status()).containsOnly(403);
    assertThat(agent.registry().service("db-1").orElseThrow().instance().checks()).isEmpty();
    assertThat(put("service/deregister/absent", "").join().status()).isEqualTo(404);
  }

  @Test
  @Promise({"C3", "C4"})
  void the_token_of_a_service_is_kept_but_not_gossiped_audited_or_shown() {
    String web = "{'Name': 'web', 'Check': {'TTL': '1h'}}";
    assertThat(put("service/register?token=" + SECRET, web).join().status()).isEqualTo(200);

    Optional<ServiceToken> kept = agent.registry().service("web").orElseThrow().token();
    assertThat(kept.map(ServiceToken::secret)).contains(SECRET);
    assertThat(kept.toString()).doesNotContain(SECRET);
    assertThat(client.audited).singleElement().asString().doesNotContain(SECRET);
    for (String path : List.of("services", "service/web", "checks", "health/service/id/web")) {
      assertThat(agent.get("/v1/agent/" + path).body().utf8())
          .contains("web")
          .doesNotContain(SECRET);
    }
    try (TestAgent peer = new TestAgent("b")) {
      peer.join(agent);
      await()
          .untilAsserted(
              () ->
                  assertThat(peer.get("/v1/health/service/web").body().utf8())
                      .contains("service:web")
                      .doesNotContain(SECRET));
    }
  }

  @Test
  void an_application_waits_for_acknowledgements_without_the_permission_to_operate_the_agent() {
    String route = "/v1/paceline/acknowledged";
    var needed = new RoutePermissions(agent.registry()).toOperate(route, Permission.REGISTER, "a");

    assertThat(needed.orElseThrow().apply(client.call("PUT", route, "")))
        .containsExactly(RoutePermissions.readNode(""));
  }

  private CompletableFuture<HttpReply> put(String path, String body) {
    return api.handle(client.call("PUT", "/v1/agent/" + path, body)).toCompletableFuture();
  }
}
