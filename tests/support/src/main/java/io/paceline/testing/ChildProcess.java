package io.paceline.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A subprocess started by a test or benchmark, such as an agent. Its output is captured in a log
 * file. If waiting on the process fails, an {@link IllegalStateException} is thrown with the tail
 * of the log. Thread-safe, except for {@link #startAgain}.
 */
public final class ChildProcess {
  /** A generous timeout, because tests run concurrently on one machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int QUOTED_LINES = 50;

  /** A condition to wait for while the process runs. */
  public interface Condition {
    /** Returns whether the condition holds. An {@link IOException} counts as false. */
    boolean holds() throws Exception;
  }

  /** Something that a test does, and that makes the process print. */
  public interface Event {
    void happen() throws IOException;
  }

  /**
   * A single run of the program.
   *
   * @param logOffset the position in the log where this run's output begins
   * @param exit completes when the process has exited and all its output has been handled
   */
  private record Run(Process process, int logOffset, CompletableFuture<Integer> exit) {}

  private final ProcessBuilder command;
  private final Path log;
  private final @Nullable Predicate<String> reader;
  private volatile Run run;

  private ChildProcess(ProcessBuilder command, Path log, @Nullable Predicate<String> reader)
      throws IOException {
    this.command = command;
    this.log = log;
    this.reader = reader;
    this.run = launch();
  }

  /**
   * Starts a program whose output is appended directly to the log. The log receives standard error,
   * and also standard output unless the command redirects it.
   */
  public static ChildProcess start(ProcessBuilder command, Path log) throws IOException {
    Redirect toLog = Redirect.appendTo(log.toFile());
    if (command.redirectOutput().equals(Redirect.PIPE)) {
      command.redirectErrorStream(true).redirectOutput(toLog);
    }
    return new ChildProcess(command.redirectError(toLog), log, null);
  }

  /**
   * Starts a program and reads its output as it arrives, so that the caller can take measurements.
   * Log lines are timestamped, and process starts and signals are also logged.
   *
   * @param reader called on a background thread for each line; returns true to omit the line from
   *     the log
   */
  public static ChildProcess start(ProcessBuilder command, Path log, Predicate<String> reader)
      throws IOException {
    return new ChildProcess(command.redirectErrorStream(true), log, reader);
  }

  /**
   * Returns the command line for a JVM tuned to use little CPU time. The caller may append to the
   * list.
   */
  public static List<String> java(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-XX:CompileThresholdScaling=5", "-XX:MetaspaceSize=256m"));
    command.addAll(List.of(arguments));
    return command;
  }

  /** Reruns the command. The previous process must have exited. */
  public void startAgain() throws IOException {
    run = launch();
  }

  private Run launch() throws IOException {
    note("started");
    int logOffset = output().length();
    Process process = command.start();
    CompletableFuture<Integer> exit =
        process.onExit().thenCombine(readOutput(process), (ended, _) -> ended.exitValue());
    return new Run(process, logOffset, exit);
  }

  private CompletableFuture<?> readOutput(Process process) {
    if (reader == null) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.runAsync(
        () -> read(process, reader),
        task -> {
          Thread thread = new Thread(task, log.getFileName().toString());
          thread.setDaemon(true);
          thread.start();
        });
  }

  private void read(Process process, Predicate<String> consumed) {
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      lines.lines().filter(consumed.negate()).forEach(this::note);
    } catch (IOException | RuntimeException e) {
      note("could not read the output: " + e);
    }
  }

  private void note(String line) {
    try {
      if (reader != null) {
        Files.writeString(log, Instant.now() + " | " + line + "\n", CREATE, APPEND);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the whole log, with Unix line endings. */
  public String output() {
    try {
      return Files.exists(log)
          ? new String(Files.readAllBytes(log), UTF_8).replace("\r\n", "\n")
          : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the process ID. */
  public long pid() {
    return run.process.pid();
  }

  /** Returns the process's directory in {@code /proc}. */
  public Path procFolder() {
    return Path.of("/proc", Long.toString(pid()));
  }

  /** Returns whether the process is still running. */
  public boolean isRunning() {
    return run.process.isAlive();
  }

  /** Waits until the given text appears in the current run's output. Returns this object. */
  public ChildProcess awaitOutput(String text) {
    awaitOutputFrom(run.logOffset, text);
    return this;
  }

  /** Waits for the text, ignoring what the process has printed so far. */
  public void awaitNextOutput(String text) {
    awaitOutputFrom(output().length(), text);
  }

  /** Causes an event and waits for the text, ignoring what the process has printed before. */
  public void awaitOutputAfter(Event event, String text) throws IOException {
    int seen = output().length();
    event.happen();
    awaitOutputFrom(seen, text);
  }

  private void awaitOutputFrom(int offset, String text) {
    await('"' + text + '"', () -> output().indexOf(text, offset) >= 0);
  }

  /** Waits until a condition holds. Fails immediately if the process exits first. */
  public void await(String what, Condition condition) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    // Check once more after the process exits, because its final output may satisfy the condition.
    for (boolean ended = false; !holds(what, condition); ended = endsWithin(POLL_INTERVAL)) {
      if (ended || System.nanoTime() - deadline > 0) {
        throw failure((ended ? "ended" : "timed out") + " while waiting for " + what);
      }
    }
  }

  private static boolean holds(String what, Condition condition) {
    try {
      return condition.holds();
    } catch (IOException e) {
      return false;
    } catch (Exception e) {
      throw new IllegalStateException("could not wait for " + what, e);
    }
  }

  /** Closes the process's standard input. */
  public void closeInput() throws IOException {
    run.process.getOutputStream().close();
  }

  /** Sends SIGTERM without waiting for the process to exit. */
  public void terminate() {
    note("SIGTERM");
    // Use the handle because Process.destroy would also close the output stream.
    run.process.toHandle().destroy();
  }

  /** Sends SIGKILL and waits uninterruptibly for the process to exit. */
  public void kill() {
    run.process.toHandle().destroyForcibly();
    run.exit.join();
  }

  /** Sends the named signal, such as {@code STOP}, without waiting for the process to react. */
  public void signal(String name) throws IOException {
    note("SIG" + name);
    Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start();
    if (kill.onExit().join().exitValue() != 0) {
      throw new IOException("could not send SIG" + name + " to the process of " + log);
    }
  }

  /** Returns a future that completes with the exit status. */
  public CompletableFuture<Integer> onExit() {
    return run.exit.copy();
  }

  /** Waits for the process to exit and returns its exit status. */
  public int awaitExit() {
    if (!endsWithin(TIMEOUT)) {
      throw failure("did not end");
    }
    int status = run.exit.join();
    note("ended with " + status);
    return status;
  }

  /** Returns whether the process exits within the timeout. */
  public boolean endsWithin(Duration timeout) {
    try {
      run.exit.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Returns an exception with the given message followed by the tail of the log. */
  public IllegalStateException failure(String message) {
    List<String> lines = output().lines().toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - QUOTED_LINES), lines.size());
    return new IllegalStateException(
        message + "; the end of " + log + ":\n" + String.join("\n", last));
  }
}
