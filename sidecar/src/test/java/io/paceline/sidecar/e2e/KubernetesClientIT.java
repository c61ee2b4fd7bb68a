package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Repository;
import io.paceline.testing.agent.PacelineJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the agent with and without the Kubernetes client, a separate jar that ships only in the
 * container image.
 */
class KubernetesClientIT {
  @ParameterizedTest
  @ValueSource(strings = {"agent", "validate"})
  void the_plain_agent_says_that_pods_need_the_image(String command) {
    PacelineJar.Result result = PacelineJar.run(command, "--kubernetes-node", "n");

    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.err())
        .contains("--kubernetes-node needs the Kubernetes client", "container image")
        .doesNotContain("fabric8");
  }

  @Test
  void the_agent_finds_the_client_next_to_its_jar(@TempDir Path folder) throws IOException {
    Path jar = Files.copy(PacelineJar.path(), folder.resolve("paceline.jar"));
    Path client = Repository.ROOT.resolve("sidecar/kubernetes/target/kubernetes-client.jar");
    Files.copy(client, folder.resolve(client.getFileName()));
    Files.createFile(folder.resolve("token"));
    Files.createFile(folder.resolve("ca.crt"));
    List<String> command = PacelineJar.byJava(jar);
    command.addAll(List.of("validate", "--kubernetes-node=n", "--kubernetes-account=" + folder));
    ProcessBuilder validate = PacelineJar.process(command);
    validate
        .environment()
        .putAll(Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "443"));

    assertThat(PacelineJar.succeed(validate)).contains("kubernetes-node: ");
  }
}
