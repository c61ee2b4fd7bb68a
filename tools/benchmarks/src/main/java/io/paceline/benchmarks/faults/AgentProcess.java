package io.paceline.benchmarks.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One running agent process. A dedicated thread copies its log to a file and passes timestamped
 * member events to {@link MemberViews}.
 */
final class AgentProcess {
  private static final long END_SECONDS_MAX = 30;

  private final String name;
  private final Process process;
  private final MemberViews views;
  private final Path log;
  private final String bound;
  private volatile long boundNanos; // 0 until then
  private volatile boolean ended;

  private AgentProcess(String name, Process process, String bound, MemberViews views, Path log) {
    this.name = name;
    this.bound = bound;
    this.process = process;
    this.views = views;
    this.log = log;
  }

  /**
   * Starts it.
   *
   * @param bound what its log says when it can be reached
   */
  static AgentProcess start(
      String name, List<String> command, String bound, MemberViews views, Path log)
      throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    AgentProcess agent = new AgentProcess(name, process, bound, views, log);
    Thread reader = new Thread(agent::read, "log of " + name);
    reader.setDaemon(true);
    reader.start();
    return agent;
  }

  private void read() {
    try (BufferedReader lines =
            new BufferedReader(
                new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        Writer copy =
            Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        long nowNanos = System.nanoTime();
        MemberEvent.read(nowNanos, name, line).ifPresent(views::add);
        if (boundNanos == 0 && line.contains(bound)) {
          boundNanos = nowNanos;
        }
        copy.write(Instant.now() + " | " + line + "\n");
        copy.flush();
      }
    } catch (IOException e) {
      if (!ended) {
        throw new UncheckedIOException(e);
      }
    }
  }

  Path procFolder() {
    return Path.of("/proc", Long.toString(process.pid()));
  }

  boolean isRunning() {
    return process.isAlive();
  }

  /** When it could be reached, on the monotonic clock; 0 if it cannot yet. */
  long boundNanos() {
    return boundNanos;
  }

  /** Ends it as {@code kill -9} does. */
  void kill() {
    ended = true;
    process.destroyForcibly().onExit().join();
  }

  /** Sends SIGTERM, by default a leave, and waits for its end. */
  void terminate() throws InterruptedException {
    ended = true;
    process.destroy();
    if (!process.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS)) {
      kill();
    }
  }

  void pause() throws IOException {
    SystemCommand.run("kill -STOP " + process.pid());
  }

  void resume() throws IOException {
    SystemCommand.run("kill -CONT " + process.pid());
  }
}
