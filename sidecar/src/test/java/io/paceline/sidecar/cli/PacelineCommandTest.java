package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.storage.KeyFile;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permissions;
import io.paceline.sidecar.http.HttpTokens;
import io.paceline.testing.Promise;
import io.paceline.testing.Secrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class PacelineCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... words) {
    CommandLine commandLine = PacelineCommand.commandLine();
    commandLine.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    return commandLine.execute(words);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "agent",
        "keygen",
        "tokengen",
        "join",
        "maint",
        "reload",
        "status",
        "drain",
        "members",
        "services",
        "register",
        "deregister",
        "leave",
        "watch",
        "monitor",
        "event",
        "keys",
        "tags",
        "rtt",
        "why",
        "force-leave",
        "validate",
        "version"
      })
  void every_command_has_help(String command) {
    assertThat(run(command, "--help")).isZero();
    assertThat(out.toString()).startsWith("Usage: paceline " + command);
    assertThat(out.toString().lines())
        .allMatch(line -> line.length() <= 80)
        .as("no line ends inside brackets")
        .noneMatch(line -> line.lastIndexOf('[') > line.lastIndexOf(']'));
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void keygen_makes_a_file_that_agents_accept_and_never_replaces_one(@TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("cluster.key");
    assertThat(run("keygen", "--file", file.toString())).isZero();
    assertThat(KeyFile.read(file)).singleElement().extracting(Bytes::size).isEqualTo(32);
    String before = Files.readString(file);
    assertThat(run("keygen", "--file", file.toString())).isEqualTo(4);
    assertThat(err.toString()).contains(file + ": it exists already");
    assertThat(Files.readString(file)).isEqualTo(before);
  }

  @Test
  @Promise("T3")
  void tokengen_prints_a_secret_and_adds_only_its_hash(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("tokens"), "# no line feed");
    assertThat(run("tokengen", "--file", file.toString(), "web", "read,register:web")).isZero();
    String secret = out.toString().strip();
    String written = Files.readString(file);
    assertThat(written).doesNotContain(secret);
    assertThat(HttpTokens.parse(written).identify(secret))
        .contains(Identity.ofToken("web", Permissions.parse("read,register:web")));
    assertThat(run("tokengen", "--file", file.toString(), "web", "read")).isEqualTo(4);
    assertThat(run("tokengen", "--file", file.toString(), "db", "write")).isEqualTo(2);
    assertThat(file).hasContent(written);
  }

  @Test
  void unknown_command_gets_a_suggestion() {
    assertThat(run("member")).isEqualTo(2);
    assertThat(err.toString()).contains("unknown command \"member\"; did you mean members?");
  }

  @ParameterizedTest
  @CsvSource({
    "info, status",
    "keyring -list, keys",
    "catalog services, services",
    "validate -retry-join a, --join",
    "validate --retry-join=a, --join",
    "validate -bind a, --bind",
    "validate -datacenter a, --dc",
    "validate -http-port 1, --http",
    "validate -rpc-addr a, --http",
    "validate -node-meta a:b, --consul-node-meta",
    "members -rpc-addr a, --http-addr",
    "members -http-addr=a, --http-addr",
    "members -token-file a, --http-token-file",
    "maint -disable, --off"
  })
  void a_name_from_consul_or_serf_gets_its_equivalent(String line, String equivalent) {
    assertThat(run(line.split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains("did you mean " + equivalent + "?");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lookup web",
        "kv get a",
        "exec",
        "reachability",
        "snapshot",
        "validate -server",
        "validate -log-file a",
        "validate -retry-interval 1s",
        "validate -retry-join-wan a",
        "validate --timeout 1s",
        "members -datacenter a"
      })
  void a_name_without_an_equivalent_gets_no_suggestion(String line) {
    assertThat(run(line.split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains("unknown").doesNotContain("did you mean");
  }

  @Test
  void the_value_of_an_unknown_option_is_not_shown() {
    assertThat(run("validate", "-encrypt=c2VjcmV0")).isEqualTo(2);
    assertThat(err.toString()).contains("did you mean --key-file?").doesNotContain("c2VjcmV0");
  }

  @Test
  void help_puts_the_options_of_a_command_before_those_of_the_connection() {
    assertThat(run("register", "--help")).isZero();
    assertThat(out.toString())
        .containsSubsequence("--name NAME", "(required)", "--check", "Connection:", "--http-addr")
        .doesNotContain("PACELINE_HTTP_ADDR");
  }

  @Test
  void help_command_and_help_flag_print_the_same_text() {
    assertThat(run("help", "members")).isZero();
    String byCommand = out.toString();
    out.getBuffer().setLength(0);
    assertThat(run("members", "--help")).isZero();
    assertThat(out.toString()).isEqualTo(byCommand);
  }

  @Test
  void help_lists_the_commands_and_little_else() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString())
        .containsSubsequence("Run an agent:", "validate", "Change services:", "deregister")
        .doesNotContain("Exit codes");
  }

  @Test
  void agents_help_is_short_and_has_sections() {
    assertThat(run("agent", "--help")).isZero();
    assertThat(out.toString())
        .containsSubsequence("Cluster:", "--join", "DNS:", "--dns", "HTTP:", "--http")
        .containsSubsequence(
            "Consul:", "--consul", "Security:", "--key-file", "Files", "--data-dir")
        .contains("--help-all", "--advertise", "--tag", "--mdns")
        .doesNotContain("--dns-node-ttl");
    assertThat(out.toString().lines()).hasSizeLessThan(60).allMatch(line -> line.length() <= 80);
  }

  @Test
  void help_all_shows_every_option() {
    assertThat(run("agent", "--help-all")).isZero();
    assertThat(out.toString()).contains(Agents.allFlags()).contains("(default: lan)");
  }

  @Test
  void the_version_flag_of_a_command_prints_the_version() {
    assertThat(run("members", "--version")).isZero();
    assertThat(out.toString()).startsWith("paceline ");
  }

  /** Every new exit code must be classified as restartable or not. */
  @Test
  void the_systemd_unit_does_not_restart_after_a_permanent_error() throws IOException {
    EnumSet<ExitCode> restarted =
        EnumSet.of(
            ExitCode.OK, // not a failure
            ExitCode.FAILED,
            ExitCode.UNAVAILABLE,
            ExitCode.AGENT_UNREACHABLE, // not used by the agent itself
            ExitCode.REFUSED,
            ExitCode.UNACKNOWLEDGED,
            ExitCode.UNHEALTHY);
    String others =
        EnumSet.complementOf(restarted).stream()
            .map(code -> Integer.toString(code.status()))
            .collect(Collectors.joining(" "));
    assertThat(Files.readAllLines(Path.of("../deploy/systemd/paceline.service")))
        .contains("RestartPreventExitStatus=" + others, "StartLimitIntervalSec=0");
  }

  @Test
  void validate_prints_the_effective_configuration_and_reports_errors() {
    assertThat(run("validate", "--node", "n1", "--tag", "a=b")).isZero();
    assertThat(out.toString())
        .isEqualTo(
            """
            # node: "n1"
            node: "n1"  # flag
            tag: ["a=b"]  # flag
            # The configuration is valid.
            """);
    assertThat(run("validate", "--bind", "0.0.0.0:0")).isEqualTo(7);
    assertThat(run("validate", "--http", "0.0.0.0:0")).isEqualTo(7);
    assertThat(run("validate", "--key-file", "/nonexistent")).isEqualTo(4);
    assertThat(run("validate", "--tag", "a=" + "x".repeat(600))).isEqualTo(2);
    assertThat(run("validate", "--config", "/nonexistent")).isEqualTo(2);
  }

  @Test
  void generate_completion_prints_a_bash_script() {
    assertThat(run("generate-completion")).isZero();
    assertThat(out.toString()).contains("complete -F _complete_paceline").contains("--check-allow");
  }

  @Test
  void usage_error_is_one_line_with_a_hint_and_code_2() {
    for (String[] words :
        List.of(
            new String[] {"zork"},
            new String[] {"members", "--zork"},
            new String[] {"register", "--port", "80"},
            new String[] {"register", "--name", "x", "--port", "eighty"},
            new String[] {"deregister"},
            new String[] {"members", "--http-addr", "a:x"},
            new String[] {"agent", "--zork"})) {
      err.getBuffer().setLength(0);
      assertThat(run(words)).as(String.join(" ", words)).isEqualTo(2);
      assertThat(err.toString()).startsWith("paceline: ").hasLineCount(1);
    }
  }

  @Test
  void an_unreachable_agent_exits_with_5_and_names_the_address() {
    // port 1 (tcpmux) is closed on loopback
    assertThat(run("members", "--http-addr", "127.0.0.1:1")).isEqualTo(5);
    assertThat(err.toString())
        .contains("http://127.0.0.1:1")
        .contains("--http-addr")
        .hasLineCount(1);
  }

  @Test
  void an_unknown_option_gets_the_shortest_option_that_has_all_its_words() {
    assertThat(run("validate", "--domain-dns", "far")).isEqualTo(2);
    assertThat(err.toString()).contains("did you mean --dns-domain?");
    assertThat(run("validate", "--http-cert=file")).isEqualTo(2);
    assertThat(err.toString()).contains("did you mean --http-cert-file?");
    assertThat(run("validate", "--config-file", "file")).isEqualTo(2);
    assertThat(err.toString()).contains("did you mean --config?");
  }

  @Test
  void a_token_file_with_several_lines_is_rejected_without_showing_them(@TempDir Path folder)
      throws IOException {
    Path file = Secrets.write(folder.resolve("token"), "old-secret\nnew-secret\n");

    int status = run("members", "--http-addr", "127.0.0.1:1", "--http-token-file", file.toString());

    assertThat(err.toString()).contains("more than one line").doesNotContain("new-secret");
    assertThat(status).isEqualTo(ExitCode.BAD_KEY.status());
  }
}
