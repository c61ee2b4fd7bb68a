package io.paceline.sidecar.e2e;

import static io.paceline.sidecar.cli.CliErrors.agentArguments;
import static io.paceline.sidecar.cli.CliErrors.assertFailure;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.PacelineJar.Result;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that the process reports its command's failure. CliErrorsTest has the other errors. */
class CliErrorsIT {
  @Test
  void a_command_exits_with_5_if_no_agent_is_listening() {
    assertFailure(
        PacelineJar.run("members", "--http-addr", "127.0.0.1:1"), 5, "could not reach an agent");
  }

  /** An agent writes standard error in the background, so it must flush before it exits. */
  @Test
  void an_agent_that_cannot_start_prints_the_reason_before_it_exits() {
    assertFailure(PacelineJar.run(agentArguments("--bind", "0.0.0.0:0")), 7, "--allow-unencrypted");
  }

  @Test
  void an_agent_that_logs_json_reports_an_invalid_option_as_json(@TempDir Path directory)
      throws IOException {
    Path config = Files.writeString(directory.resolve("a.yaml"), "log-format: json\nzork: 1\n");

    Result result = PacelineJar.run("agent", "--config", config.toString());

    assertThat(result.exitCode()).isEqualTo(2);
    // On a host without a hardware address, Netty's warning comes first.
    JsonObject line =
        result.err().lines().map(JsonParser::parseString).toList().getLast().getAsJsonObject();
    assertThat(line.get("@level").getAsString()).isEqualTo("error");
    assertThat(line.get("@message").getAsString()).contains("zork");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void a_command_fails_if_its_output_is_lost_but_not_if_its_reader_has_stopped() throws Exception {
    Process full =
        PacelineJar.command(List.of("keygen")).redirectOutput(new File("/dev/full")).start();
    Process unread = PacelineJar.command(List.of("generate-completion")).start();
    unread.getInputStream().close();

    assertThat(full.errorReader().readAllAsString())
        .startsWith("paceline: could not write to standard output: ");
    assertThat(full.waitFor()).isEqualTo(1);
    assertThat(unread.errorReader().readAllAsString()).isEmpty();
    assertThat(unread.waitFor()).isZero();
  }

  /** A size limit of zero stands in for a full disk: files can be created, but not written. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void keygen_leaves_no_file_if_it_cannot_write_the_key(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("key");
    ProcessBuilder keygen = PacelineJar.command(List.of("keygen", "--file", file.toString()));
    List<String> limited = new ArrayList<>(List.of("sh", "-c", "ulimit -f 0; exec \"$@\"", "sh"));
    limited.addAll(keygen.command());

    Process process = keygen.command(limited).start();

    assertThat(process.errorReader().readAllAsString()).contains("could not create key file");
    assertThat(process.waitFor()).isEqualTo(4);
    assertThat(file).doesNotExist();
  }

  /** Netty warns about a host without a hardware address while the options are being read. */
  @Test
  @Interop
  void a_warning_from_before_the_options_are_read_is_json_too() {
    ProcessBuilder agent =
        PacelineJar.command(List.of("agent", "--log-format", "json", "--key-file", "missing"));
    agent.command().addAll(0, List.of(RealProgram.UNSHARE.path().toString(), "--net"));

    assertThat(PacelineJar.finish(agent).err().lines())
        .map(line -> JsonParser.parseString(line).getAsJsonObject().get("@module").getAsString())
        .contains("MacAddressUtil")
        .endsWith("PacelineCommand");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void tokengen_leaves_the_file_as_it_was_if_the_secret_is_lost(@TempDir Path directory)
      throws Exception {
    Path old = Files.writeString(directory.resolve("old"), "# no line feed");
    Path absent = directory.resolve("absent");

    for (Path file : List.of(old, absent)) {
      Process full =
          PacelineJar.command(List.of("tokengen", "--file", file.toString(), "web", "read"))
              .redirectOutput(new File("/dev/full"))
              .start();
      assertThat(full.errorReader().readAllAsString()).contains("no token was added to " + file);
      assertThat(full.waitFor()).isEqualTo(1);
    }

    assertThat(Files.readString(old)).isEqualTo("# no line feed");
    assertThat(absent).doesNotExist();
  }

  /**
   * Uses unshare so that the agent has no capabilities in its network namespace, even when the test
   * runs as root.
   */
  @Test
  @Interop
  void a_privileged_port_exits_with_3_and_names_the_capability() {
    String unshare = RealProgram.UNSHARE.path().toString();
    String script =
        "%s link set lo up && exec %s --user \"$@\"".formatted(RealProgram.IP.path(), unshare);
    ProcessBuilder agent = PacelineJar.command(agentArguments("--dns", "127.0.0.1:53"));
    agent.command().addAll(0, List.of(unshare, "--net", "sh", "-c", script, "sh"));
    assertFailure(
        PacelineJar.finish(agent),
        3,
        "CAP_NET_BIND_SERVICE (systemd: in both AmbientCapabilities and CapabilityBoundingSet),"
            + " or choose a higher port with --dns");
  }
}
