package io.paceline.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * A simulated host that consists of a network namespace and a mount namespace. It has a loopback
 * interface and an empty {@code /run}, so that system daemons can use their default ports, sockets
 * and PID files. Needs root. Closing the host kills its processes, which removes the namespaces.
 * Thread-safe.
 */
public final class IsolatedHost implements AutoCloseable {
  private static final String SETUP =
      "mount -t tmpfs -o mode=755 tmpfs /run && \"$0\" link set lo up && echo ready && exec cat";

  private static final String BUS =
      """
      <busconfig>
        <type>system</type><listen>unix:path=/run/dbus/system_bus_socket</listen>
        <policy context="default">
          <allow user="*"/><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/>
        </policy>
      </busconfig>
      """;

  /** An idle process that keeps the namespaces alive. */
  private final Process anchor;

  /** A kill action for each process started on this host. */
  private final Queue<Runnable> kills = new ConcurrentLinkedQueue<>();

  private final AtomicInteger logs = new AtomicInteger();
  private boolean hasBus;

  /** Creates the host. Fails if the namespaces cannot be created on this machine. */
  public IsolatedHost() throws IOException {
    String unshare = RealProgram.UNSHARE.path().toString();
    String ip = RealProgram.IP.path().toString();
    anchor =
        new ProcessBuilder(unshare, "--net", "--mount", "sh", "-c", SETUP, ip)
            .redirectErrorStream(true)
            .start();
    String line = anchor.inputReader(StandardCharsets.UTF_8).readLine();
    if (!"ready".equals(line)) {
      throw new IOException("creating namespaces needs root: " + line);
    }
  }

  /** Returns the command that runs a main class in a small JVM, using this JVM's class path. */
  public static String[] java(Class<?> main, String... arguments) {
    List<String> command =
        ChildProcess.java("-Xmx64m", "-cp", System.getProperty("java.class.path"), main.getName());
    command.addAll(List.of(arguments));
    return command.toArray(String[]::new);
  }

  /**
   * Connects this host to another with a veth pair. Both ends are named {@code link} and start
   * without an IPv4 address.
   */
  public void connect(IsolatedHost other, String link) throws IOException {
    ip("link add name " + link + " type veth peer name " + link + " netns " + other.anchor.pid());
    for (IsolatedHost host : List.of(this, other)) {
      // Disable duplicate address detection, which leaves each new IPv6 address unusable for up to
      // 2 s.
      host.check("sh", "-c", "echo 0 > /proc/sys/net/ipv6/conf/" + link + "/accept_dad");
      host.ip("link set dev " + link + " up");
    }
  }

  /** Runs {@code ip} with space-separated arguments. The command must succeed. */
  public void ip(String arguments) throws IOException {
    check("sh", "-c", "\"$0\" " + arguments, RealProgram.IP.path().toString());
  }

  /** Writes a file under this host's {@code /run} and returns its path as seen from the host. */
  public String write(String name, String content) throws IOException {
    Path file = runDirectory().resolve(name);
    check("mkdir", "-p", Path.of("/run", name).resolveSibling(".").toString());
    Files.writeString(file, content);
    return "/run/" + name;
  }

  /** Replaces the content of an existing file, for this host only. */
  public void replace(String file, String content) throws IOException {
    check("mount", "--bind", write("replaced" + file, content), file);
  }

  /** Returns this host's network namespace file, for {@code setns(2)}. */
  public Path networkNamespace() {
    return Path.of("/proc/" + anchor.pid() + "/ns/net");
  }

  private Path runDirectory() {
    return Path.of("/proc/" + anchor.pid() + "/root/run");
  }

  /** Starts this host's D-Bus system bus, unless it is already running. */
  public synchronized void startBus() throws IOException {
    if (!hasBus) {
      String config = "--config-file=" + write("dbus/bus.conf", BUS);
      start(RealProgram.DBUS.path().toString(), config, "--nofork", "--print-address")
          .awaitOutput("guid=");
      hasBus = true;
    }
  }

  /** Runs a program to completion and returns its output, whatever its exit code. */
  public String run(String... command) throws IOException {
    ChildProcess program = start(command);
    program.awaitExit();
    return program.output();
  }

  /** Runs a program and throws if it exits with a nonzero status. */
  public void check(String... command) throws IOException {
    ChildProcess program = start(command);
    if (program.awaitExit() != 0) {
      throw new IOException(String.join(" ", command) + " failed: " + program.output());
    }
  }

  /** Starts a program in the background. Its log is deleted when the host is closed. */
  public ChildProcess start(String... command) throws IOException {
    return start(List.of(command), runDirectory().resolve(logs.getAndIncrement() + ".log"));
  }

  /** Starts a program on this host, as {@link ChildProcess#start(ProcessBuilder, Path)} does. */
  public ChildProcess start(List<String> command, Path log) throws IOException {
    return own(ChildProcess.start(onHost(new ProcessBuilder(command)), log));
  }

  /**
   * Starts a program on this host, as {@link ChildProcess#start(ProcessBuilder, Path, Predicate)}
   * does.
   */
  public ChildProcess start(List<String> command, Path log, Predicate<String> reader)
      throws IOException {
    return own(ChildProcess.start(onHost(new ProcessBuilder(command)), log, reader));
  }

  /**
   * Starts a program with the builder's redirections, so that the caller can talk to the program
   * through pipes.
   */
  public Process start(ProcessBuilder builder) throws IOException {
    Process process = onHost(builder).start();
    // Get the future now, because the PID may be reused once the process has exited.
    CompletableFuture<Process> exit = process.onExit();
    kills.add(
        () -> {
          process.destroyForcibly();
          exit.join();
        });
    return process;
  }

  private ChildProcess own(ChildProcess program) {
    kills.add(program::kill);
    return program;
  }

  /** Modifies a command so that it runs on this host, in the root directory. */
  private ProcessBuilder onHost(ProcessBuilder builder) {
    String nsenter = RealProgram.UNSHARE.path().resolveSibling("nsenter").toString();
    List<String> command =
        new ArrayList<>(List.of(nsenter, "--target=" + anchor.pid(), "--net", "--mount"));
    command.addAll(builder.command());
    builder.environment().put("LC_ALL", "C.UTF-8");
    return builder.command(command);
  }

  @Override
  public void close() {
    kills.forEach(Runnable::run);
    anchor.destroyForcibly().onExit().join();
  }
}
