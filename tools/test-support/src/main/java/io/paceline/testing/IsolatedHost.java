package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * A host made of a network and a mount namespace. It has a loopback interface and an empty {@code
 * /run}, so that system daemons can use their default ports, sockets and PID files. Needs root.
 * Closing it ends its processes, and with them the namespaces. Not thread-safe.
 */
public final class IsolatedHost implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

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

  /** A program that was started on a host, and the file that collects its output. */
  public record Program(Process process, Path log) {
    /** What it has printed so far. */
    public String output() throws IOException {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    /** Waits until it has printed a text. */
    public Program await(String text) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(20))
          .untilAsserted(() -> assertThat(output()).contains(text));
      return this;
    }
  }

  /** Keeps the namespaces alive. */
  private final Process anchor;

  private final List<Process> started = new ArrayList<>();
  private boolean hasBus;

  /** Creates the host, or ends the calling test if this machine cannot. */
  public IsolatedHost() throws IOException {
    String unshare = RealProgram.UNSHARE.path().toString();
    String ip = RealProgram.IP.path().toString();
    anchor =
        new ProcessBuilder(unshare, "--net", "--mount", "sh", "-c", SETUP, ip)
            .redirectErrorStream(true)
            .start();
    String line = anchor.inputReader(StandardCharsets.UTF_8).readLine();
    assertThat(line).as("creating namespaces needs root").isEqualTo("ready");
  }

  /** The command that runs a class of this JVM's class path in a small JVM. */
  public static String[] java(Class<?> main, String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(List.of(java, "-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    return command.toArray(String[]::new);
  }

  /** Connects two hosts. The new interface has the same name on both, and no IPv4 address yet. */
  public void connect(IsolatedHost other, String link) throws IOException {
    ip("link add name " + link + " type veth peer name " + link + " netns " + other.anchor.pid());
    for (IsolatedHost host : List.of(this, other)) {
      // Duplicate address detection would delay each IPv6 address by up to 2 s.
      host.check("sh", "-c", "echo 0 > /proc/sys/net/ipv6/conf/" + link + "/accept_dad");
      host.ip("link set dev " + link + " up");
    }
  }

  /** Runs {@code ip} with arguments that are separated by spaces; it must succeed. */
  public void ip(String arguments) throws IOException {
    check("sh", "-c", "\"$0\" " + arguments, RealProgram.IP.path().toString());
  }

  /** Writes a file below this host's {@code /run}, and returns its path on this host. */
  public String write(String name, String content) throws IOException {
    Path file = runDirectory().resolve(name);
    check("mkdir", "-p", Path.of("/run", name).resolveSibling(".").toString());
    Files.writeString(file, content);
    return "/run/" + name;
  }

  /** Gives an existing file another content, for this host only. */
  public void replace(String file, String content) throws IOException {
    check("mount", "--bind", write("replaced" + file, content), file);
  }

  /** The file that stands for this host's network, for {@code setns(2)}. */
  public Path networkNamespace() {
    return Path.of("/proc/" + anchor.pid() + "/ns/net");
  }

  private Path runDirectory() {
    return Path.of("/proc/" + anchor.pid() + "/root/run");
  }

  /** Starts this host's D-Bus system bus, unless it runs already. */
  public void startBus() throws IOException {
    if (!hasBus) {
      String config = "--config-file=" + write("dbus/bus.conf", BUS);
      start(RealProgram.DBUS.path().toString(), config, "--nofork", "--print-address")
          .await("guid=");
      hasBus = true;
    }
  }

  /** Runs a program to its end and returns its output, whatever its exit code. */
  public String run(String... command) throws IOException {
    return finish(command).output();
  }

  /** Runs a program that must succeed. */
  public void check(String... command) throws IOException {
    Program program = finish(command);
    assertThat(program.process().exitValue())
        .as("%s: %s", List.of(command), program.output())
        .isZero();
  }

  private Program finish(String... command) throws IOException {
    Program program = start(command);
    assertThat(program.process().onExit()).as("%s", List.of(command)).succeedsWithin(TIMEOUT);
    return program;
  }

  /** Starts a program in the background. */
  public Program start(String... command) throws IOException {
    Path log = runDirectory().resolve(started.size() + ".log");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    return new Program(start(builder.redirectOutput(log.toFile())), log);
  }

  /** Starts a program with the caller's redirections. Its working directory is the root. */
  public Process start(ProcessBuilder builder) throws IOException {
    String nsenter = RealProgram.UNSHARE.path().resolveSibling("nsenter").toString();
    List<String> command =
        new ArrayList<>(List.of(nsenter, "--target=" + anchor.pid(), "--net", "--mount"));
    command.addAll(builder.command());
    builder.environment().put("LC_ALL", "C.UTF-8");
    Process process = builder.command(command).start();
    started.add(process);
    return process;
  }

  @Override
  public void close() {
    // onExit waits for a process id. After a process has ended, another one may have that id.
    started.stream()
        .filter(Process::isAlive)
        .forEach(process -> process.destroyForcibly().onExit().join());
    anchor.destroyForcibly().onExit().join();
  }
}
