package io.paceline.sidecar.e2e;

import static org.awaitility.Awaitility.await;

import io.paceline.sidecar.e2e.PacelineJar.Result;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A real systemd as PID 1 of new namespaces, with the unit from {@code deploy/}. All their
 * processes stop with it. Needs root.
 */
final class InitSystem implements AutoCloseable {
  private static final Duration UP_MAX = Duration.ofSeconds(60);
  private static final List<String> NAMESPACES =
      List.of("--mount", "--pid", "--net", "--uts", "--ipc", "--cgroup");

  private final Process process;
  private final long pid;

  private InitSystem(Process process, long pid) {
    this.process = process;
    this.pid = pid;
  }

  /** Up, with nothing started yet. Its output goes to a file in the directory. */
  static InitSystem start(Path directory) throws IOException {
    return start(
        directory,
        List.of(
            PacelineJar.path(),
            Path.of("..", "deploy", "systemd", "paceline.service").toAbsolutePath(),
            Path.of(System.getProperty("java.home"), "bin", "java")));
  }

  /** The same without Paceline; the package is at {@code /opt/paceline.deb} or {@code .gz}. */
  static InitSystem withPackage(Path directory, Path file) throws IOException {
    return start(directory, List.of(file));
  }

  private static InitSystem start(Path directory, List<Path> files) throws IOException {
    RealProgram.SYSTEMD_ANALYZE.path();
    Path script = directory.resolve("init-system");
    try (InputStream source =
        Objects.requireNonNull(InitSystem.class.getResourceAsStream("/init-system"))) {
      Files.copy(source, script);
    }
    List<String> words = new ArrayList<>(List.of("unshare", "--fork", "--kill-child"));
    words.addAll(NAMESPACES);
    words.addAll(List.of("--propagation", "private", "bash", script.toString()));
    files.forEach(file -> words.add(file.toString()));
    Path log = directory.resolve("systemd.log");
    Process process =
        new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Optional<ProcessHandle> first =
          await().atMost(UP_MAX).until(() -> process.children().findFirst(), Optional::isPresent);
      InitSystem system = new InitSystem(process, first.orElseThrow().pid());
      await()
          .atMost(UP_MAX)
          .failFast("it ended", () -> !process.isAlive())
          .until(() -> system.run("systemctl", "is-active", "basic.target").exitCode() == 0);
      return system;
    } catch (RuntimeException e) {
      process.destroyForcibly();
      throw new AssertionError("no systemd; it said: " + PacelineJar.text(log), e);
    }
  }

  /** Runs a program inside. */
  Result run(String... words) {
    List<String> command = new ArrayList<>(List.of("nsenter", "--target", Long.toString(pid)));
    command.addAll(NAMESPACES);
    command.addAll(List.of(words));
    return PacelineJar.finish(new ProcessBuilder(command));
  }

  /** One property of the unit. */
  String property(String name) {
    return run("systemctl", "show", "--value", "--property", name, "paceline").out().strip();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
