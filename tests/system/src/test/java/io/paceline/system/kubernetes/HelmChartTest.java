package io.paceline.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the chart as far as possible without a cluster. */
@Interop
class HelmChartTest {
  private static final Path DEPLOY = Repository.ROOT.resolve("deploy");
  private static final String CHART = DEPLOY.resolve("helm/paceline").toString();

  private record Outcome(int status, String output) {}

  @Test
  void chart_passes_the_linter_with_its_optional_objects() throws Exception {
    String values =
        "image=a,networkPolicy.enabled=true,podMonitor.enabled=true,podMonitor.labels.b=c";
    Outcome lint = helm("lint", "--strict", CHART, "--set", values);
    assertThat(lint.status()).as(lint.output()).isZero();
    assertThat(template(values).output())
        .contains("kind: NetworkPolicy", "kind: PodMonitor", "\n    b: \"c\"\n");
  }

  @Test
  void the_agents_have_no_access_to_the_kubernetes_api() throws Exception {
    assertThat(template("image=a", "-s", "templates/daemonset.yaml").output())
        .contains("automountServiceAccountToken: false");
  }

  @ParameterizedTest
  @ValueSource(strings = {"templates/daemonset.yaml", "templates/sidecar.yaml"})
  void an_agent_has_a_temporary_directory_and_no_record_limit(String file) throws Exception {
    assertThat(template("image=a", "-s", file).output())
        .contains("mountPath: /tmp}", "{name: PACELINE_DNS_RECORD_LIMIT, value: \"0\"}");
  }

  /** Kubernetes rejects a second mount at one path, and server-side apply a repeated variable. */
  @Test
  void the_users_own_temporary_directory_and_record_limit_replace_the_charts() throws Exception {
    String values =
        "image=a,agent.extraEnv[0].name=PACELINE_DNS_RECORD_LIMIT,"
            + "agent.extraVolumeMounts[0].name=tmp,agent.extraVolumeMounts[0].mountPath=/tmp";
    assertThat(template(values, "-s", "templates/daemonset.yaml").output())
        .containsOnlyOnce("PACELINE_DNS_RECORD_LIMIT")
        .containsOnlyOnce("/tmp");
  }

  @Test
  void names_stay_strings_if_they_look_like_a_number_or_a_boolean() throws Exception {
    String values = "image=a,networkPolicy.enabled=true,podMonitor.enabled=true";
    Outcome chart = template(values + ",fullnameOverride=yes", "--namespace", "1234");
    assertThat(chart.output())
        .contains("namespace: \"1234\"")
        .doesNotContainPattern("(?m): (yes|1234)([,}]|$)");
  }

  /** A namespace with a quota rejects pods that do not declare their resources. */
  @ParameterizedTest
  @ValueSource(strings = {"image=a", "image=a,agent.erase=true"})
  void every_container_declares_its_resources(String values) throws Exception {
    List<String> lines = template(values).output().lines().toList();
    assertThat(lines.stream().filter(line -> line.contains(" resources: {")))
        .isNotEmpty()
        .hasSameSizeAs(lines.stream().filter(line -> line.contains(" image: ")).toList());
  }

  @Test
  void sidecar_can_pull_its_image_from_a_private_registry() throws Exception {
    String values = "image=a,imagePullSecrets={registry}";
    Outcome patch = template(values, "-s", "templates/sidecar.yaml");
    assertThat(patch.output())
        .contains("\n        spec:\n          imagePullSecrets: [{name: \"registry\"}]\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "agent.enabled=true                 | --set image=",
        "image=a,agent.hostNetwrok=true     | hostNetwrok",
        "image=a,agent.restartGrace=2m      | restartGrace",
        "image=a,tokens.web.rights=register | rights",
        "image=a,tokens.web.rights=read     | creates no token: add web",
        "image=a,createSecrets=true         | would replace the gossip key",
      })
  void invalid_values_are_rejected_by_name(String values, String error) throws Exception {
    Outcome outcome = template(values);
    assertThat(outcome.status()).isNotZero();
    assertThat(outcome.output()).contains(error);
  }

  @Test
  void as_a_subchart_it_does_not_take_the_name_of_its_parent() throws Exception {
    String values = "image=a,createSecrets=false,enabled=true";
    assertThat(helm("template", "shop", CHART, "--set", values).output())
        .contains("name: \"shop-paceline\"")
        .doesNotContain("\n  name: \"shop\"");
  }

  @Test
  void a_changed_port_is_used_everywhere() throws Exception {
    String values = "image=a,networkPolicy.enabled=true,ports.gossip=7001,ports.dns=7002";
    assertThat(template(values).output()).contains("7001", "7002").doesNotContain("7946", "8600");
  }

  @Test
  void the_prometheus_rule_has_the_alerts_of_the_project() throws Exception {
    assertThat(template("image=a,prometheusRule.enabled=true").output())
        .contains("kind: PrometheusRule", "alert: PacelineAgentDown");
  }

  /** Renders the chart as Argo CD does. */
  private static Outcome template(String values, String... options) throws Exception {
    Stream<String> command =
        Stream.of("template", "paceline", CHART, "--set", "createSecrets=false," + values);
    return helm(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  private static Outcome helm(String... arguments) throws IOException, InterruptedException {
    Stream<String> program = Stream.of(RealProgram.HELM.path().toString());
    return run(Stream.concat(program, Stream.of(arguments)).toArray(String[]::new));
  }

  private static Outcome run(String... words) throws IOException, InterruptedException {
    ProcessBuilder command = new ProcessBuilder(words).redirectErrorStream(true);
    Process process = command.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Outcome(process.waitFor(), output);
  }
}
