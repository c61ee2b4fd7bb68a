package io.paceline.testing.agent;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Http;
import io.paceline.testing.agent.PacelineJar.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An agent in a separate process, by default on free loopback ports. Closing it stops the process.
 */
public final class RunningAgent implements AutoCloseable {
  private static final Pattern BANNER =
      Pattern.compile("(\\S+) is up: gossip (\\S+), DNS (\\S+), HTTP ([^\\s,]+).*\\R");

  private final String name;
  private final ChildProcess process;
  private final Matcher banner;

  private RunningAgent(String name, ChildProcess process, Matcher banner) {
    this.name = name;
    this.process = process;
    this.banner = banner;
  }

  /**
   * Starts an agent and waits until it has bound its ports. Output goes to files in the directory.
   */
  public static RunningAgent start(Path directory, String name, String... options) {
    return start(PacelineJar.program(), directory, name, options);
  }

  /** Starts an agent with a custom launch command. */
  public static RunningAgent start(
      List<String> program, Path directory, String name, String... options) {
    List<String> words = new ArrayList<>(program);
    words.addAll(List.of("agent", "--node", name));
    words.addAll(Arrays.asList(options));
    for (String address : List.of("--bind", "--dns", "--http")) {
      if (!words.contains(address)) {
        words.addAll(List.of(address, "127.0.0.1:0"));
      }
    }
    if (!words.contains("--profile")) {
      words.addAll(List.of("--profile", "local"));
    }
    if (!words.contains("--data-dir")) {
      words.addAll(List.of("--data-dir", "none"));
    }
    Path out = directory.resolve(name + ".out");
    Path log = directory.resolve(name + ".log");
    try {
      ChildProcess process =
          ChildProcess.start(PacelineJar.process(words).redirectOutput(out.toFile()), log);
      return new RunningAgent(name, process, awaitBanner(process, out));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Matcher awaitBanner(ChildProcess process, Path out) {
    Matcher banner = BANNER.matcher("");
    // Search the whole output, because JVM warnings may precede the banner.
    awaitOrKill(process, "the agent's start", () -> banner.reset(PacelineJar.text(out)).find());
    return banner;
  }

  /**
   * Waits for a condition and kills the process on failure. The process would otherwise leak,
   * because the caller has nothing to close yet.
   */
  private static void awaitOrKill(
      ChildProcess process, String what, ChildProcess.Condition condition) {
    try {
      process.await(what, condition);
    } catch (RuntimeException e) {
      process.kill();
      throw e;
    }
  }

  /** Waits until the agent has loaded the cluster's catalog. Lookups may fail until then. */
  public RunningAgent awaitReady() {
    awaitOrKill(process, "/readyz", () -> Http.send("GET", url("/readyz"), "").statusCode() == 200);
    return this;
  }

  public String name() {
    return name;
  }

  public String gossip() {
    return banner.group(2);
  }

  /** Returns the host and port of the DNS server. */
  public String[] dns() {
    return banner.group(3).split(":");
  }

  public String http() {
    return banner.group(4);
  }

  /** Returns the full URL for an HTTP API path. */
  public String url(String path) {
    return "http://" + http() + path;
  }

  /**
   * Waits for a log line that matches the regex. The agent logs asynchronously, so a line may
   * appear after the corresponding request has completed.
   */
  public void awaitLog(String regex) {
    Pattern line = Pattern.compile(regex);
    process.await("the log line " + regex, () -> line.matcher(log()).find());
  }

  public long pid() {
    return process.pid();
  }

  /** Returns the agent's log so far. */
  public String log() {
    return process.output();
  }

  /**
   * Runs a command against this agent. The command runs in this JVM, which is much faster than
   * starting a new one.
   */
  public Result cli(String... words) {
    return startCli(words).finish();
  }

  /** Like {@link #cli}, but does not wait for the command to exit. */
  public InProcessCommand startCli(String... words) {
    return InProcessCommand.start(withAddress(words));
  }

  /** Runs a CLI command against this agent in a separate process, using the packaged jar. */
  public Result cliProcess(String... words) {
    return PacelineJar.run(withAddress(words));
  }

  private List<String> withAddress(String... words) {
    List<String> all = new ArrayList<>(Arrays.asList(words));
    all.addAll(List.of("--http-addr", http()));
    return all;
  }

  /**
   * Stops the agent gracefully, starts it again, and waits until it is ready. Needs fixed ports.
   */
  public void restart() throws IOException {
    terminate();
    awaitEnd();
    process.startAgain();
    awaitReady();
  }

  /** Sends SIGKILL, giving the agent no chance to leave the cluster gracefully. */
  public void kill() {
    process.kill();
  }

  /** Sends SIGTERM. */
  public void terminate() {
    process.terminate();
  }

  /** Waits for the agent to exit and returns its exit status. */
  public int awaitEnd() {
    return process.awaitExit();
  }

  /**
   * Stops the process and waits for it to exit, because Windows cannot delete the files of a
   * running process.
   */
  @Override
  public void close() {
    if (PacelineJar.COVERAGE_OPTION.isPresent()) {
      // Shut down gracefully first, because JaCoCo writes its data in a shutdown hook.
      terminate();
      process.endsWithin(Duration.ofMinutes(1));
    }
    kill();
  }
}
