package io.paceline.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.consul.client.ScriptedServer;
import io.paceline.consul.client.ServerDiscovery;
import io.paceline.consul.embedded.ConsulConnection;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulAddress;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Finds servers that are not configured. */
@Interop
final class ServerDiscoveryInteropTest {
  private static ConsulProcess consul;

  @BeforeAll
  static void start() throws IOException {
    consul = ConsulProcess.startDev();
  }

  @AfterAll
  static void stop() {
    if (consul != null) {
      consul.close();
    }
  }

  @Test
  void servers_that_a_name_or_the_catalog_names_are_learnt_if_they_answer() throws Exception {
    String port = consul.http().split(":")[1];
    // The catalog lists 127.0.0.1. "localhost" may also resolve to ::1, where no server listens.
    for (String configured : new String[] {"127.0.0.2:", "localhost:"}) {
      try (ConsulConnection found = ConsulConnection.of(ClientConfig.of(configured + port))) {
        found.group().await(new ServerDiscovery(found.group())::refresh);
        assertThat(found.addresses())
            .extracting(ConsulAddress::toString)
            .containsExactlyInAnyOrder("http://" + configured + port, "http://127.0.0.1:" + port);
      }
    }
  }

  @Test
  void server_that_answers_http_elsewhere_is_not_learnt() throws Exception {
    try (ScriptedServer proxy =
            new ScriptedServer(ScriptedServer.always(200, "[{\"Address\":\"127.0.0.9\"}]"));
        ConsulConnection found = ConsulConnection.of(ClientConfig.of(proxy.address().toString()))) {
      found.group().await(new ServerDiscovery(found.group())::refresh);
      assertThat(found.addresses()).containsExactly(proxy.address());
    }
  }
}
