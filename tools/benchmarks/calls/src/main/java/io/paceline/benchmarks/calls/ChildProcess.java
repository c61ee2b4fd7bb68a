package io.paceline.benchmarks.calls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A process that can be stopped, killed, frozen and started again. Used by one thread. */
final class ChildProcess {
  /** For everything that is not measured. Generous, because tests share their machine. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(3);

  private final List<String> command;
  private final Path log;
  private final Predicate<String> reader;

  private volatile Process process;
  private Thread readerThread;
  private volatile boolean ready;

  /**
   * Starts the process.
   *
   * @param reader gets each line of output on another thread; those that it rejects go to the log
   */
  ChildProcess(List<String> command, Path log, Predicate<String> reader) throws IOException {
    this.command = command;
    this.log = log;
    this.reader = reader;
    launch();
  }

  private void launch() throws IOException {
    note("started");
    Process started = new ProcessBuilder(command).redirectErrorStream(true).start();
    process = started;
    readerThread = new Thread(() -> read(started), log.getFileName().toString());
    readerThread.setDaemon(true);
    readerThread.start();
  }

  private void read(Process from) {
    try (BufferedReader lines = from.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.equals("ready")) {
          ready = true;
        } else if (!reader.test(line)) {
          note(line);
        }
      }
    } catch (IOException e) {
      note("could not read the output: " + e);
    }
  }

  private void note(String line) {
    try {
      Files.writeString(log, Instant.now() + " " + line + "\n", CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts the same command again, after the process has ended. */
  void startAgain() throws IOException {
    ready = false;
    launch();
  }

  /** Waits until it has printed {@code ready}. */
  void awaitReady() throws Exception {
    await("ready", () -> ready);
  }

  /** Polls a condition that depends on this process. An {@link IOException} counts as false. */
  void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    // The last output of a process may be what the condition waits for.
    for (boolean open = readerThread.isAlive(); !holds(condition); open = readerThread.isAlive()) {
      if (!open || System.nanoTime() - deadline > 0) {
        throw failure((open ? "timed out" : "ended") + " while waiting for: " + what);
      }
      Thread.sleep(25);
    }
  }

  private static boolean holds(Callable<Boolean> condition) throws Exception {
    try {
      return condition.call();
    } catch (IOException e) {
      return false;
    }
  }

  /** Sends SIGTERM. */
  void terminate() {
    note("SIGTERM");
    process.toHandle().destroy(); // Process.destroy would also close the output
  }

  /** Sends SIGKILL, and waits until the kernel has closed the process's connections. */
  void kill() {
    process.toHandle().destroyForcibly();
    try {
      process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Sends a signal that Java cannot send, such as {@code STOP}. */
  void signal(String name) throws IOException, InterruptedException {
    if (new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor()
        != 0) {
      throw failure("could not be sent SIG" + name);
    }
  }

  void closeInput() throws IOException {
    process.getOutputStream().close();
  }

  /** Returns the exit code. */
  int awaitExit() throws IOException, InterruptedException {
    if (!process.waitFor(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)) {
      throw failure("did not end");
    }
    note("ended with " + process.exitValue());
    return process.exitValue();
  }

  IllegalStateException failure(String what) throws IOException {
    List<String> lines = Files.readAllLines(log);
    List<String> last = lines.subList(Math.max(0, lines.size() - 30), lines.size());
    return new IllegalStateException(
        what + "; the end of " + log + ":\n" + String.join("\n", last));
  }
}
