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
 * A host with a real systemd as PID 1 of new namespaces. It has the programs of this machine, but
 * its own files and network. It never outlives this JVM. Needs root.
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

  /** Boots a host of this name, without Paceline. Its output goes to a file in the directory. */
  static InitSystem boot(Path directory, String name) throws IOException {
    RealProgram.SYSTEMD_ANALYZE.path();
    Path script = Path.of("src/test/resources/init-system").toAbsolutePath();
    Path disk = Files.createDirectory(directory.resolve(name + ".disk"));
    var command = new ProcessBuilder("bash", script.toString(), name, disk.toString());
    var host = new InitSystem(name, ChildProcess.start(command, directory.resolve(name + ".log")));
    host.awaitBoot(0);
    return host;
  }

  /** Shuts the host down gracefully, and waits until it has started its enabled units again. */
  void reboot() {
    int earlierBoots = boots().size();
    run("systemctl", "reboot"); // the shutdown may kill this command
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
   * Connects the hosts. The link is called {@code eth0} here, and is named after this host on the
   * other one.
   */
  void connectTo(InitSystem other) {
    String link = "ip link add eth0 netns %s type veth peer name %s netns %s";
    PacelineJar.succeed(new ProcessBuilder("sh", "-c", link.formatted(pid, name, other.pid)));
  }

  /** Runs a program as root, in the host's folder {@code /srv}. */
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

  /** Returns the path at which this JVM reaches a file of the host, until the next reboot. */
  Path file(String path) {
    return Path.of("/proc", pid, "root", path);
  }

  /** Copies a file to the host, with its mode. */
  void copy(Path source, String path) throws IOException {
    run("mkdir", "-p", String.valueOf(Path.of(path).getParent()));
    Files.copy(source, file(path), StandardCopyOption.REPLACE_EXISTING);
  }

  void write(String path, String text) {
    PacelineJar.succeed(
        inside("sh", "-ec", "mkdir -p \"${0%/*}\"; printf %s \"$1\" >\"$0\"", path, text));
  }

  /** Writes, enables and starts a unit, which is the given text without its section [Install]. */
  void startUnit(String unit, String text) {
    write(
        "/etc/systemd/system/" + unit + ".service",
        text + "\n[Install]\nWantedBy=multi-user.target\n");
    sh("systemctl enable --now " + unit);
  }

  /** Returns one property of Paceline's unit. */
  String property(String property) {
    return run("systemctl", "show", "--value", "--property", property, "paceline").out().strip();
  }

  @Override
  public void close() throws IOException {
    process.closeInput();
    process.awaitExit();
  }
}
