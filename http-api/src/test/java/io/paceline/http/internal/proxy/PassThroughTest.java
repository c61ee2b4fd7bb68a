package io.paceline.http.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.consul.internal.client.ConsulConnection;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.LoadedConfig;
import io.paceline.http.internal.access.TestClient;
import io.paceline.http.internal.routing.Router;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PassThroughTest {
  @Test
  @Promise("T7")
  void a_write_that_may_have_reached_consul_is_audited_without_its_session_but_a_renewal_is_not() {
    TestClient client = new TestClient("operate");
    try (ConsulConnection unreachable = ConsulConnection.of(LoadedConfig.of("127.0.0.1:1"));
        PassThrough passThrough =
            new PassThrough(unreachable, ConsulToken.NONE, false, Optional.empty())) {
      Router.Builder routes = Router.builder();
      passThrough.addTo(routes);
      for (String path : List.of("/v1/session/renew/secret", "/v1/session/destroy/secret")) {
        routes.build().handle(client.call("PUT", path, "")).toCompletableFuture().join();
      }
    }

    assertThat(client.audited).containsExactly("PUT /v1/session/destroy/... (failed)");
  }

  @Test
  void a_token_in_the_path_of_consuls_legacy_api_is_not_logged() {
    assertThat(new TestClient("read").call("GET", "/v1/acl/info/secret", ""))
        .hasToString("GET /v1/acl/info/...");
  }
}
