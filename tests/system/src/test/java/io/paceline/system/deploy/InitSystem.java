package io.paceline.system.deploy;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.RealProgram;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.PacelineJar.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * A test host that runs a real systemd as PID 1 in its own namespaces. It shares this machine's
 * programs but has its own files and network, and it never outlives this JVM. Requires root.
 */
final class InitSystem implements AutoCloseable {
  private static final String BOOTED = "init ";

  private final String name;
  private final ChildProcess process;
  private volatile String pid = "";

  private InitSystem(String name, ChildProcess process) {
    this.name = name;
    this.process = process;
  }

  /**
   * Boots a host that doesn't have Paceline installed. Output is logged to a file in the given
   * directory.
   */
  static InitSystem boot(Path directory, String name) throws IOException {
    RealProgram.SYSTEMD_ANALYZE.path();
    Path script = Path.of("src/test/resources/init-system").toAbsolutePath();
    Path disk = Files.createDirectory(directory.resolve(name + ".disk"));
    var command = new ProcessBuilder("bash", script.toString(), name, disk.toString());
    var host = new InitSystem(name, ChildProcess.start(command, directory.resolve(name + ".log")));
    host.awaitBoot(0);
    return host;
  }

  /** Reboots the host gracefully and waits for its enabled units to start. */
  void reboot() {
    int earlierBoots = boots().size();
    // Ignore the result because the shutdown may kill this command.
    run("systemctl", "reboot");
    awaitBoot(earlierBoots);
  }

  private void awaitBoot(int earlierBoots) {
    process.await("systemd", () -> boots().size() > earlierBoots);
    pid = boots().get(earlierBoots).substring(BOOTED.length());
    process.await(
        "the end of the boot",
        () ->
            run("systemctl", "is-system-running", "--wait").out().matches("(running|degraded)\n"));
  }

  private List<String> boots() {
    return process.output().lines().filter(line -> line.startsWith(BOOTED)).toList();
  }

  String name() {
    return name;
  }

  /**
   * Connects two hosts with a veth pair. The local interface is {@code eth0}, and the remote
   * interface is named after this host.
   */
  void connectTo(InitSystem other) {
    String link = "ip link add eth0 netns %s type veth peer name %s netns %s";
    PacelineJar.succeed(new ProcessBuilder("sh", "-c", link.formatted(pid, name, other.pid)));
  }

  /** Runs a program as root in the host's {@code /srv} directory. */
  Result run(String... words) {
    return PacelineJar.finish(inside(words));
  }

  /** Runs shell commands, each of which must succeed, and returns their output. */
  String sh(String commands) {
    return PacelineJar.succeed(inside("bash", "-ec", commands));
  }

  private ProcessBuilder inside(String... words) {
    List<String> command = new ArrayList<>(List.of("nsenter", "--target", pid));
    command.addAll(List.of("--mount", "--pid", "--net", "--uts", "--ipc", "--cgroup"));
    command.addAll(List.of("env", "-i", "--chdir=/srv", "PATH=/usr/local/bin:/usr/sbin:/usr/bin"));
    command.addAll(List.of(words));
    return new ProcessBuilder(command);
  }

  /**
   * Returns a path this JVM can use to access a file on the host. The path is valid until the next
   * reboot.
   */
  Path file(String path) {
    return Path.of("/proc", pid, "root", path);
  }

  /** Copies a file to the host, preserving its permissions. */
  void copy(Path source, String path) throws IOException {
    run("mkdir", "-p", String.valueOf(Path.of(path).getParent()));
    Files.copy(source, file(path), StandardCopyOption.REPLACE_EXISTING);
  }

  void write(String path, String text) {
    PacelineJar.succeed(
        inside("sh", "-ec", "mkdir -p \"${0%/*}\"; printf %s \"$1\" >\"$0\"", path, text));
  }

  /** Writes, enables and starts a unit. An [Install] section is appended to the given text. */
  void startUnit(String unit, String text) {
    write(
        "/etc/systemd/system/" + unit + ".service",
        text + "\n[Install]\nWantedBy=multi-user.target\n");
    sh("systemctl enable --now " + unit);
  }

  /** Returns a property of the Paceline systemd unit. */
  String property(String property) {
    return run("systemctl", "show", "--value", "--property", property, "paceline").out().strip();
  }

  @Override
  public void close() throws IOException {
    process.closeInput();
    process.awaitExit();
  }
}
