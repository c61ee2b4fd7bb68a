package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Http;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests script checks. To simulate a hang, scripts send themselves SIGSTOP, because {@code sleep}
 * isn't available in the default suite.
 */
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the scripts need a POSIX shell")
class ScriptCheckTest {
  @TempDir private Path files;
  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource({"0, PASSING", "1, WARNING", "2, CRITICAL"})
  void the_exit_status_sets_the_health_and_the_output_is_truncated(int exit, HealthStatus status)
      throws Exception {
    CheckResult result =
        new ScriptCheck(List.of("sh", "-c", "cat; echo no >&2; printf %200000s; exit " + exit))
            .call();
    assertThat(result.status()).isEqualTo(status);
    assertThat(result.output()).startsWith("no\n").hasSize(4096);
  }

  @Test
  void an_interrupt_kills_the_children_too() throws Exception {
    Path pid = files.resolve("pid");
    FutureTask<CheckResult> run =
        new FutureTask<>(
            new ScriptCheck(
                List.of("sh", "-c", "sh -c 'kill -STOP $$' & echo $! >$0; wait", pid.toString())));
    new Thread(run).start();
    await().until(() -> pid.toFile().length() > 0);
    ProcessHandle child =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    run.cancel(true);
    // Check the command rather than isAlive(), which is still true for a zombie process.
    await().until(() -> child.info().command().isEmpty());
  }

  @Test
  void a_script_comes_only_from_a_file_and_never_from_the_api_or_the_data_directory()
      throws Exception {
    Files.writeString(
        files.resolve("a.hcl"),
        """
        check { id = "disk" args = ["sh", "-c", "echo $0", "${fine}"] interval = "100ms" status = "failing" }
        check { id = "slow" args = ["sh", "-c", "kill -STOP $$"] interval = "100ms" timeout = "10ms" }
        """);
    String flags = "--enable-local-script-checks --data-dir " + data;
    try (Agent agent = Agents.start("a", flags + " --service-dir " + files)) {
      await()
          .untilAsserted(
              () ->
                  assertThat(checks(agent))
                      .contains("${fine}", "\"Type\":\"script\"", "no response within")
                      .doesNotContain("30s"));
      assertThatThrownBy(
              () ->
                  Agents.put(
                      agent, "check/register", "{'Name':'b','Args':['true'],'Interval':'1s'}"))
          .hasMessageContaining("local files");
    }
    try (Agent agent = Agents.start("a", flags)) {
      await().untilAsserted(() -> assertThat(checks(agent)).doesNotContain("disk"));
    }
  }

  private static String checks(Agent agent) throws Exception {
    return Http.get("http://127.0.0.1:" + agent.httpAddress().getPort() + "/v1/agent/checks");
  }
}
