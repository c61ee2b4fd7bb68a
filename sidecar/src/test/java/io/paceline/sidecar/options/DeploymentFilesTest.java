package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** What {@code deploy/} ships, as far as it can be checked without a cluster and an init system. */
class DeploymentFilesTest {
  private static final Path DEPLOY = Path.of("..", "deploy");

  /** Options as they stand in the files: {@code --data-dir=…}, or {@code PACELINE_DATA_DIR}. */
  private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]+(?==)|PACELINE_[A-Z_]+");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"kubernetes/daemonset.yaml", "kubernetes/sidecar.yaml"})
  @Interop
  void manifests_fit_the_schemas_and_name_options_that_exist(String file) throws Exception {
    Path manifest = DEPLOY.resolve(file);
    assertThat(options(manifest)).isNotEmpty().isSubsetOf(Agents.allFlags());
    String program = RealProgram.KUBERNETES_VALIDATE.path().toString();
    assertThat(problems(program, "--strict", "--quiet", manifest.toString())).isEmpty();
  }

  /** Whatever stands before them is another program's: only the agent has {@code --…=} here. */
  private static List<String> options(Path manifest) throws IOException {
    List<String> options = new ArrayList<>();
    for (String line : Files.readAllLines(manifest)) {
      Matcher option = OPTION.matcher(line.startsWith("#") ? "" : line);
      while (option.find()) {
        options.add(
            option
                .group()
                .replaceFirst("PACELINE_", "--")
                .replace('_', '-')
                .toLowerCase(Locale.ROOT));
      }
    }
    return options;
  }

  /** Kubernetes provides a pod's IP address without brackets. */
  @ParameterizedTest
  @CsvSource({
    "kubernetes/daemonset.yaml, 10.1.2.3, 10.1.2.3:7946",
    "kubernetes/daemonset.yaml, fd00::3,  [fd00:0:0:0:0:0:0:3]:7946",
    "kubernetes/sidecar.yaml,   10.1.2.3, 10.1.2.3:7946",
    "kubernetes/sidecar.yaml,   fd00::3,  [fd00:0:0:0:0:0:0:3]:7946",
  })
  void manifests_bind_to_the_pod_in_networks_of_both_families(String file, String ip, String bound)
      throws IOException {
    // The key is in the manifest's arguments.
    AgentOptions options =
        Agents.options("--allow-unencrypted", environment(DEPLOY.resolve(file), ip));
    assertThat(PeerAddress.of(options.gossip().bind())).hasToString(bound);
    assertThat(options.gossip().seeds()).containsExactly("paceline.paceline.svc");
    InetSocketAddress dns = options.dns.config(Optional.empty()).bind();
    assertThat(List.of(options.http.bind().getAddress(), dns.getAddress()))
        .allMatch(served -> served.isAnyLocalAddress() || served.isLoopbackAddress());
  }

  /** The variables of the agent's container, as the kubelet sets them. */
  private static Map<String, String> environment(Path manifest, String podIp) throws IOException {
    Map<String, String> variables = new HashMap<>();
    for (Object document : new Yaml().loadAll(Files.readString(manifest))) {
      for (JsonElement container : containers(new Gson().toJsonTree(document).getAsJsonObject())) {
        for (JsonElement each : container.getAsJsonObject().getAsJsonArray("env")) {
          JsonObject variable = each.getAsJsonObject();
          JsonElement value = variable.get("value");
          boolean isIp = variable.toString().contains("status.podIP");
          variables.put(
              variable.get("name").getAsString(),
              value == null ? (isIp ? podIp : "name") : value.getAsString());
        }
      }
    }
    return variables;
  }

  /** Those with variables: of the agent alone. */
  private static List<JsonElement> containers(JsonObject object) {
    JsonObject spec = object.getAsJsonObject("spec");
    if (!spec.has("template")) {
      return List.of();
    }
    JsonObject pod = spec.getAsJsonObject("template").getAsJsonObject("spec");
    return Stream.of("initContainers", "containers")
        .flatMap(kind -> pod.getAsJsonArray(kind).asList().stream())
        .filter(container -> container.getAsJsonObject().has("env"))
        .toList();
  }

  @Test
  @Interop
  void the_unit_and_its_example_configuration_are_valid() throws Exception {
    String analyze = RealProgram.SYSTEMD_ANALYZE.path().toString();
    // It wants the program to be there.
    String unit =
        Files.readString(DEPLOY.resolve("systemd/paceline.service"))
            .replace("/opt/paceline/bin/paceline", "/bin/true");
    Path file = Files.writeString(directory.resolve("paceline.service"), unit);
    assertThat(problems(analyze, "verify", file.toString())).isEmpty();
    AgentOptions options =
        Agents.flags("--config", DEPLOY.resolve("systemd/paceline.yaml").toString());
    assertThat(options.complete(Map.of()).yaml("n"))
        .contains("\nbind: ", "\njoin: ", "\nkey-file: ");
  }

  private static String problems(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
