package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs commands as if a user had typed them in the repository root. Closing the shell kills any
 * commands that are still running.
 */
public final class Shell implements AutoCloseable {
  /**
   * The {@code bin} directory of the JDK running this test, which may differ from the JDK on the
   * PATH.
   */
  private static final Path JAVA_BIN = Path.of(System.getProperty("java.home"), "bin");

  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** A started command; its standard output and error go to one file. */
  public record Job(Process process, Path file) {
    public String output() throws IOException {
      return Files.readString(file);
    }

    public String awaitOutput(String text) throws IOException {
      await().atMost(TIMEOUT).until(() -> !process.isAlive() || output().contains(text));
      assertThat(output()).contains(text);
      return output();
    }

    public String awaitExit(int status) throws IOException {
      return awaitExit(status, TIMEOUT);
    }

    public String awaitExit(int status, Duration maxTime) throws IOException {
      await().atMost(maxTime).until(() -> !process.isAlive());
      assertThat(process.exitValue()).as(output()).isEqualTo(status);
      return output();
    }
  }

  private final Path directory;
  private final Map<String, String> environment;
  private final List<Process> processes = new ArrayList<>();

  /** Creates a shell that stores command output in the given directory. */
  public Shell(Path directory, Map<String, String> environment) {
    this.directory = directory;
    this.environment = environment;
  }

  /** Runs a command, asserts that it succeeds, and returns its output. */
  public String run(String command) throws IOException {
    return start(command).awaitExit(0);
  }

  /** Starts a command in bash. Not available to tests in the default suite. */
  public Job start(String command) throws IOException {
    ProcessBuilder bash = new ProcessBuilder(RealProgram.BASH.path().toString(), "-c", command);
    useThisJava(bash);
    return start(bash);
  }

  public static void useThisJava(ProcessBuilder shell) {
    shell.environment().merge("PATH", JAVA_BIN.toString(), (path, java) -> java + ":" + path);
  }

  /** Starts {@code java} without a shell, in a JVM that is tuned for short runs. */
  public Job java(String... arguments) throws IOException {
    return start(new ProcessBuilder(ChildProcess.java(arguments)));
  }

  private Job start(ProcessBuilder builder) throws IOException {
    Path out = Files.createTempFile(directory, "command", "");
    builder.directory(Repository.ROOT.toFile()).environment().putAll(environment);
    Process process = builder.redirectErrorStream(true).redirectOutput(out.toFile()).start();
    processes.add(process);
    return new Job(process, out);
  }

  @Override
  public void close() {
    for (Process process : processes) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }
}
