package io.paceline.benchmarks.calls;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.IsolatedHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** Starts a trial's processes, logs their output to one directory, and kills them when closed. */
final class ProcessGroup implements AutoCloseable {
  /** The line that each benchmark application prints once it has started. */
  static final String READY = "ready for calls";

  /**
   * The JVM command for all systems. Bytecode verification and the optimizing compiler are disabled
   * because ten JVMs share two cores. Common pool parallelism is raised to 2 because the JDK HTTP
   * client would otherwise start a thread per request.
   */
  private static final List<String> JVM =
      List.of(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-Xmx128m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote",
          "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2");

  private final Path directory;
  private final List<ChildProcess> processes = new CopyOnWriteArrayList<>();
  private final Thread onInterrupt = new Thread(() -> processes.forEach(ChildProcess::kill));

  ProcessGroup(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory).toAbsolutePath();
    Runtime.getRuntime().addShutdownHook(onInterrupt);
  }

  /** Returns the command that starts a JVM with the given arguments. */
  static List<String> java(Object... arguments) {
    return command(JVM, command(arguments));
  }

  /** Builds a command line by converting the arguments to strings and flattening lists. */
  static List<String> command(Object... words) {
    List<String> command = new ArrayList<>();
    for (Object word : words) {
      if (word instanceof List<?> several) {
        several.forEach(each -> command.add(each.toString()));
      } else {
        command.add(word.toString());
      }
    }
    return command;
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  ChildProcess start(String name, List<String> command) throws IOException {
    return start(name, command, line -> false);
  }

  /**
   * Starts a process. See {@link ChildProcess#start(ProcessBuilder, Path, Predicate)} for how the
   * reader is used.
   */
  ChildProcess start(String name, List<String> command, Predicate<String> reader)
      throws IOException {
    ChildProcess process =
        ChildProcess.start(new ProcessBuilder(command), file(name + ".log"), reader);
    processes.add(process);
    return process;
  }

  /**
   * Starts a process on the given host. The working directory is the root directory, so paths must
   * be absolute.
   */
  ChildProcess start(IsolatedHost host, String name, List<String> command, Predicate<String> reader)
      throws IOException {
    ChildProcess process = host.start(command, file(name + ".log"), reader);
    processes.add(process);
    return process;
  }

  @Override
  public void close() {
    processes.forEach(ChildProcess::kill);
    Runtime.getRuntime().removeShutdownHook(onInterrupt);
  }
}
