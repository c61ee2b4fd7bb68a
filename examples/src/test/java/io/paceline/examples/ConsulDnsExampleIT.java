package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Interop
class ConsulDnsExampleIT {
  private static final String JAR = "examples/target/paceline-examples.jar";

  @Test
  void the_examples_find_a_service_that_only_consul_has(@TempDir Path directory)
      throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev();
        Shell shell = new Shell(directory, Map.of())) {
      consul.put(
          "/v1/catalog/register",
          """
          {"Node": "db-1", "Address": "192.0.2.1", "Service": {"Service": "db", "Port": 5432}}
          """);

      assertThat(
              shell.java("-cp", JAR, ConsulDnsExample.class.getName(), consul.http()).awaitExit(0))
          .contains("web.service.consul [8080]", "db.service.consul [5432]");
      assertThat(
              shell.java("-cp", JAR, AgentlessExample.class.getName(), consul.http()).awaitExit(0))
          .contains("192.0.2.1:5432");
    }
  }
}
