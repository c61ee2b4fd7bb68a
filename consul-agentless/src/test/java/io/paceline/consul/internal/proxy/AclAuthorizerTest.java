package io.paceline.consul.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.consul.ManualClock;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.HttpTransport;
import io.paceline.consul.internal.client.LoadedConfig;
import io.paceline.consul.internal.client.ScriptedServer;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.proxy.AclAuthorizer.AclPermission;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the decision cache in virtual time. The agent's tests use a real server. */
final class AclAuthorizerTest {
  private static final AclPermission WEB = new AclPermission("service", "web", "write");

  private final ManualClock clock = new ManualClock();
  private final ScriptedServer consul = new ScriptedServer(ScriptedServer.always(500, ""));
  private final LoadedConfig config = LoadedConfig.of(consul.address().toString());
  private final ServerGroup servers =
      new ServerGroup(config, new HttpTransport(config), clock, new Random(1));
  private final AclAuthorizer authorizer = new AclAuthorizer(servers);

  AclAuthorizerTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    authorizer.close();
    servers.close();
    consul.close();
  }

  private void respond(int status, String body) {
    consul.script(ScriptedServer.always(status, body));
  }

  private boolean allows(String token) {
    return authorizer.denied(ConsulToken.of(token), Set.of(WEB)).join().isEmpty();
  }

  @Test
  @Promise("C3")
  void decision_holds_for_30_s_and_only_for_its_token() {
    respond(200, "[{\"Allow\":true}]");
    assertThat(allows("a")).isTrue();
    respond(200, "[{\"Allow\":false}]");
    assertThat(allows("a")).isTrue();
    assertThat(allows("b")).isFalse();
    clock.advance(Duration.ofSeconds(30));
    assertThat(allows("a")).isFalse();
  }

  @Test
  @Promise("C3")
  void outage_extends_earlier_decisions_and_makes_no_new_ones() {
    respond(200, "[{\"Allow\":true}]");
    assertThat(allows("a")).isTrue();
    consul.script((request, out) -> false);
    clock.advance(Duration.ofHours(1));
    assertThat(allows("a")).isTrue();
    assertThatThrownBy(() -> allows("b")).hasMessageContaining("connection closed");
  }

  @Test
  void deleted_token_does_not_return_in_an_outage() {
    respond(200, "[{\"Allow\":true}]");
    assertThat(allows("a")).isTrue();
    respond(403, "ACL not found");
    clock.advance(Duration.ofSeconds(30));
    Set<AclPermission> other = Set.of(new AclPermission("service", "db", "read"));
    assertThatThrownBy(() -> authorizer.denied(ConsulToken.of("a"), other).join())
        .hasMessageContaining("ACL not found");
    consul.script((request, out) -> false);
    assertThatThrownBy(() -> allows("a")).hasMessageContaining("connection closed");
  }

  @Test
  void recreated_token_does_not_inherit_the_decisions_of_the_deleted_one() {
    respond(200, "[{\"Allow\":true}]");
    assertThat(allows("a")).isTrue();
    clock.advance(Duration.ofSeconds(1));
    Set<AclPermission> other = Set.of(new AclPermission("service", "db", "read"));
    respond(403, "ACL not found");
    assertThatThrownBy(() -> authorizer.denied(ConsulToken.of("a"), other).join())
        .hasMessageContaining("ACL not found");

    respond(200, "[{\"Allow\":false}]");
    assertThat(authorizer.denied(ConsulToken.of("a"), other).join()).isEqualTo(other);
    assertThat(allows("a")).isFalse();
  }

  @Test
  void servers_without_acls_allow_everything_but_a_proxy_does_not() {
    respond(401, "ACL support disabled");
    assertThat(allows("a")).isTrue();
    respond(401, "Unauthorized");
    assertThatThrownBy(() -> allows("b")).hasMessageContaining("401");
  }
}
