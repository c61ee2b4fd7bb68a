package io.paceline.http.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.http.internal.access.AuditLog;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpCaller;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.testing.fakes.FakeSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the API on a catalog and a registry without a gossip node. */
@Timeout(60)
class HttpApiTest {
  @AutoClose
  private final InMemoryCatalog own = InMemoryCatalog.create(ConsulFixture.SELF, "127.0.0.1");

  private final ManagedRegistry registry = (ManagedRegistry) own.registry();
  private final FakeSource catalog = ConsulFixture.catalog();
  private final HttpApi api =
      HttpApi.builder(catalog.serviceCatalog(), registry, ConsulFixture.SELF).build();

  @Test
  void reads_show_the_catalog() {
    assertThat(get("catalog/services"))
        .isEqualTo("{\"consul\":[],\"web\":[\"blue\",\"v1\",\"v2\"]}");
    assertThat(get("health/service/web?passing&near=_agent"))
        .contains("webA", "webB")
        .doesNotContain("webC", "serfHealth");
  }

  @Test
  void a_blocking_query_ends_with_a_change_of_the_catalog() {
    String path = "health/service/db?passing";
    String index = send("GET", path, "").join().headers().get("X-Consul-Index");
    CompletableFuture<HttpReply> held = send("GET", path + "&index=" + index, "");
    assertThat(held).isNotDone();

    catalog.instance(InstanceBuilder.of("db").port(0).node("n1").build());

    assertThat(held.join().body().utf8()).contains("\"Service\":\"db\"");
  }

  @Test
  void services_and_checks_go_to_the_registry() {
    send("PUT", "agent/service/register", "{'Name':'db','Check':{'TTL':'1h'}}").join();
    send("PUT", "agent/check/pass/service:db", "").join();

    assertThat(registry.registrations()).extracting(ServiceInstance::id).containsExactly("db");
    assertThat(get("agent/health/service/id/db?format=text")).isEqualTo("passing");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ns=staging", "partition=team", "ns=default&ns=staging"})
  void another_namespace_or_partition_is_refused_and_changes_nothing(String parameter) {
    send("PUT", "agent/service/register?ns=default&partition=", "{'Name':'db'}").join();

    assertThat(send("PUT", "agent/service/deregister/db?" + parameter, "").join().status())
        .isEqualTo(501);
    assertThat(get("health/service/web?" + parameter)).contains("is not supported");
    assertThat(registry.registrations()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"X-Consul-Namespace", "X-Consul-Partition"})
  void another_namespace_or_partition_is_refused_in_a_header(String header) {
    HttpCaller caller =
        new HttpCaller(
            Map.of(header, "staging")::get, token -> false, Identity.IN_PROCESS, AuditLog.NONE);
    HttpCall call = HttpCall.of("GET", "/v1/agent/services", "", Map.of(), Bytes.EMPTY, caller);

    assertThat(api.handle(call).toCompletableFuture().join().status()).isEqualTo(501);
  }

  @Test
  void endpoints_of_gossip_and_of_consuls_servers_are_absent() {
    assertThat(send("GET", "agent/members", "").join().status()).isEqualTo(404);
    assertThat(send("GET", "kv/a", "").join().status()).isEqualTo(501);
  }

  @Test
  void an_added_route_may_not_replace_one_of_the_api() {
    HttpApi.Builder builder =
        HttpApi.builder(catalog.serviceCatalog(), registry, ConsulFixture.SELF)
            .routes(routes -> routes.get("/v1/catalog/nodes", Permission.READ, api));
    assertThatIllegalArgumentException().isThrownBy(builder::build);
  }

  private String get(String path) {
    return send("GET", path, "").join().body().utf8();
  }

  private CompletableFuture<HttpReply> send(String method, String path, String body) {
    return api.handle(TestAgent.call(method, "/v1/" + path, body)).toCompletableFuture();
  }
}
