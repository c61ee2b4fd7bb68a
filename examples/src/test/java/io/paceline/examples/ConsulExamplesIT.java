package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsulExamplesIT {
  @TempDir Path directory;

  @Test
  @Interop
  void the_ecwid_client_registers_in_the_catalog_and_reads_from_the_leader() throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev();
        Shell shell = shell(consul.http())) {
      assertThat(start(shell, EcwidExample.class).awaitExit(0))
          .contains("billing is at 127.0.0.1:8080 on node paceline-");

      assertThat(consul.log())
          .containsPattern("/v1/health/service/billing\\?(?!\\S*stale)")
          .doesNotContain("/v1/agent/service/register");
      assertThat(consul.get("/v1/catalog/services")).doesNotContain("billing");
    }
  }

  @Test
  @Interop
  void lookups_go_on_after_consul_is_killed() throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev();
        Shell shell = shell(consul.http())) {
      Shell.Job example = start(shell, StaleReadExample.class);
      example.awaitOutput("http://127.0.0.1:8080/");

      consul.kill();

      assertThat(example.awaitExit(0)).contains("http://127.0.0.1:8080/ stale");
    }
  }

  @Test
  void without_consul_the_stale_read_example_names_the_server() throws IOException {
    try (Shell shell = shell("127.0.0.1:1")) {
      start(shell, StaleReadExample.class).awaitOutput("127.0.0.1:1 failed");
    }
  }

  @Test
  void without_consul_the_ecwid_example_prints_one_sentence() throws IOException {
    try (Shell shell = shell("127.0.0.1:1")) {
      assertThat(start(shell, EcwidExample.class).awaitExit(1).lines())
          .filteredOn(line -> !line.contains("Picked up ")) // the JVM echoes JAVA_TOOL_OPTIONS
          .singleElement()
          .asString()
          .startsWith("This example needs Consul at 127.0.0.1:1");
    }
  }

  private Shell shell(String consul) {
    return new Shell(directory, Map.of("CONSUL_HTTP_ADDR", consul));
  }

  private static Shell.Job start(Shell shell, Class<?> example) throws IOException {
    return shell.java("-cp", "examples/target/paceline-examples.jar", example.getName());
  }
}
