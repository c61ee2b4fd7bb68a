package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.internal.settings.PacelineConfig;
import io.paceline.internal.settings.Setting;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.api.OwnerTokenApi;
import io.paceline.sidecar.options.AgentOptions;
import io.paceline.sidecar.options.AgentSettings;
import io.paceline.testing.Http;
import io.paceline.testing.agent.InProcessCommand;
import io.paceline.testing.agent.PacelineJar.Result;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Builds options and in-process agents from a space-separated command line. */
public final class Agents {
  /** The temporary directory, whose path contains a space if a Windows user's name does. */
  private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

  private static final Pattern WORD =
      Pattern.compile("(?:" + Pattern.quote(TEMPORARY.toString()) + "|[^ ])++");

  @Command
  private static final class Parsed {
    @Mixin final AgentOptions options = new AgentOptions();
  }

  static {
    // Keep the shared threads for the next test. Closing the JVM's only agent would otherwise wait
    // up to two seconds for them to exit.
    SharedThreads.lease();
  }

  private Agents() {}

  /** Parses the flags without calling {@link AgentOptions#read}. */
  public static AgentOptions flags(String... words) {
    return CommandLine.populateCommand(new Parsed(), words).options;
  }

  public static AgentOptions options(String line) {
    return options(line, Map.of());
  }

  public static AgentOptions options(String line, Map<String, String> environment) {
    AgentOptions options = flags(words(line));
    options.read(environment);
    return options;
  }

  /** Returns the member configuration for the given command line. */
  public static PacelineConfig member(String line) throws IOException {
    return options(line).member();
  }

  /** Returns the names of all agent flags. */
  public static List<String> allFlags() {
    return AgentSettings.all().stream().map(Setting::flag).toList();
  }

  /** Runs {@code validate}, asserts its exit status, and returns its one-line error message. */
  public static String error(int status, String line) {
    StringWriter err = new StringWriter();
    CommandLine paceline = PacelineCommand.commandLine().setErr(new PrintWriter(err));
    assertThat(paceline.execute(words("validate " + line))).as("%s", err).isEqualTo(status);
    assertThat(err.toString()).startsWith("paceline: ").hasLineCount(1);
    return err.toString().substring("paceline: ".length()).strip();
  }

  /** Starts an agent, by default on free ports and with the {@code local} profile. */
  public static Agent start(String name, String line) throws IOException {
    String free = "127.0.0.1:0";
    return Agent.start(
        options(
            "--node " + name + " " + line,
            Map.of(
                "PACELINE_PROFILE", "local",
                "PACELINE_DATA_DIR", "none",
                "PACELINE_BIND", free,
                "PACELINE_DNS", free,
                "PACELINE_HTTP", free)));
  }

  /** Returns the agent's gossip address as {@code HOST:PORT}. */
  public static String gossip(Agent agent) {
    return "127.0.0.1:" + agent.gossipAddress().getPort();
  }

  /** Returns the agent's HTTP address as {@code HOST:PORT}. */
  public static String http(Agent agent) {
    return "127.0.0.1:" + agent.httpAddress().getPort();
  }

  /** Runs a command against the agent. */
  public static Result run(Agent agent, String line) {
    return InProcessCommand.run(words(line + " --http-addr " + http(agent)));
  }

  /**
   * Sends a PUT to a path under {@code /v1/agent/} and asserts that it succeeds. Single quotes in
   * the body are replaced with double quotes.
   */
  public static void put(Agent agent, String path, String body) throws Exception {
    String url = "http://" + http(agent) + "/v1/agent/" + path;
    Http.put(url, body.replace('\'', '"'));
  }

  /** Reads the owner token, as the command line does. */
  public static String ownerToken(Agent agent) throws IOException {
    String url = "http://" + http(agent) + OwnerTokenApi.PATH;
    Path file = Path.of(field(Http.send("GET", url, "").body(), "File"));
    return field(Files.readString(file), "token");
  }

  private static String field(String json, String name) {
    return JsonParser.parseString(json).getAsJsonObject().get(name).getAsString();
  }

  private static String[] words(String line) {
    return WORD.matcher(line).results().map(MatchResult::group).toArray(String[]::new);
  }
}
