package io.paceline.sidecar.e2e;

import static org.awaitility.Awaitility.await;

import io.paceline.sidecar.e2e.PacelineJar.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An agent in a separate process, by default on free loopback ports. Closing it stops the process.
 */
final class RunningAgent implements AutoCloseable {
  private static final Duration UP_MAX = Duration.ofSeconds(60);
  private static final Pattern BANNER =
      Pattern.compile(
          "(\\S+) is up: gossip (\\S+), DNS (\\S+), HTTP ([^\\s,]+)(?:, WAN (?<wan>\\S+))?\\R");

  private final String name;
  private final Process process;
  private final Path log;
  private final Matcher banner;

  private RunningAgent(String name, Process process, Path log, Matcher banner) {
    this.name = name;
    this.process = process;
    this.log = log;
    this.banner = banner;
  }

  /** Started and bound. Output goes to files in the directory. */
  static RunningAgent start(Path directory, String name, String... options) {
    return start(PacelineJar.program(), directory, name, options);
  }

  /** Starts an agent with any launch command. */
  static RunningAgent start(List<String> program, Path directory, String name, String... options) {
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
    Path out = directory.resolve(name + ".out");
    Path log = directory.resolve(name + ".log");
    try {
      Process process =
          PacelineJar.process(words)
              .redirectOutput(out.toFile())
              .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
      return new RunningAgent(name, process, log, awaitBanner(process, out, log));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Matcher awaitBanner(Process process, Path out, Path log) throws IOException {
    try {
      return await()
          .pollInterval(Duration.ofMillis(20))
          .failFast("the agent ended", () -> !process.isAlive())
          .until(
              () -> BANNER.matcher(PacelineJar.text(out)), Matcher::find); // after any JVM warnings
    } catch (RuntimeException e) {
      process.destroyForcibly();
      throw new AssertionError("no agent; its log: " + PacelineJar.text(log), e);
    }
  }

  /** Waits until the agent has the catalog of its cluster; before that, lookups may fail. */
  RunningAgent awaitReady() {
    try {
      URL readyz = URI.create("http://" + http() + "/readyz").toURL();
      await()
          .pollInterval(Duration.ofMillis(20))
          .until(() -> ((HttpURLConnection) readyz.openConnection()).getResponseCode() == 200);
      return this;
    } catch (MalformedURLException | RuntimeException e) {
      process.destroyForcibly();
      throw new AssertionError(name + " is not ready; its log: " + log(), e);
    }
  }

  String name() {
    return name;
  }

  String gossip() {
    return banner.group(2);
  }

  /** Host and port. */
  String[] dns() {
    return banner.group(3).split(":");
  }

  String http() {
    return banner.group(4);
  }

  String wan() {
    return banner.group("wan");
  }

  long pid() {
    return process.pid();
  }

  /** What it logged so far. */
  String log() {
    try {
      return Files.exists(log) ? PacelineJar.text(log) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a command of the tool against this agent. */
  Result cli(String... words) {
    List<String> all = new ArrayList<>(Arrays.asList(words));
    all.addAll(List.of("--http-addr", http()));
    return PacelineJar.run(all);
  }

  /** Sends SIGKILL, so the agent cannot leave. */
  void kill() {
    process.destroyForcibly();
    awaitEnd();
  }

  /** SIGTERM. */
  void terminate() {
    process.destroy();
  }

  /** The exit status, once it has ended. */
  int awaitEnd() {
    try {
      if (!process.waitFor(UP_MAX.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError(name + " did not end");
      }
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  /** Waits for the end, because Windows cannot delete the files of a running process. */
  @Override
  public void close() {
    kill();
  }
}
