package io.paceline.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs Consul as a local process on free loopback ports. */
final class ProcessHost implements ConsulHost {
  private static final int PORTS = 5;

  private final ChildProcess process;
  private final List<Integer> ports;
  private final Path directory;

  private ProcessHost(ChildProcess process, List<Integer> ports, Path directory) {
    this.process = process;
    this.ports = ports;
    this.directory = directory;
  }

  static ProcessHost start(
      String node, List<String> words, List<Integer> ports, Map<String, String> environment)
      throws IOException {
    Path program = RealProgram.CONSUL.path();
    Path directory = Files.createTempDirectory("consul-" + node);
    List<String> command = new ArrayList<>(List.of(program.toString(), "agent", "-node=" + node));
    command.addAll(
        List.of(
            "-bind=127.0.0.1",
            "-client=127.0.0.1 127.0.0.2",
            "-http-port=" + ports.get(0),
            "-dns-port=" + ports.get(1),
            "-serf-lan-port=" + ports.get(2),
            "-serf-wan-port=" + ports.get(3),
            "-server-port=" + ports.get(4),
            "-grpc-port=-1",
            "-grpc-tls-port=-1"));
    command.addAll(words);
    if (!words.contains("-dev")) {
      command.add("-data-dir=" + directory.resolve("data"));
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    ChildProcess process = ChildProcess.start(builder, directory.resolve("log"));
    return new ProcessHost(process, ports, directory);
  }

  /** Returns free ports for HTTP, DNS, LAN gossip, WAN gossip and server RPC. */
  static List<Integer> freePorts() {
    return Stream.generate(Ports::free).limit(PORTS).toList();
  }

  @Override
  public String http() {
    return "127.0.0.1:" + ports.get(0);
  }

  @Override
  public String gossip() {
    return "127.0.0.1:" + ports.get(2);
  }

  @Override
  public boolean isRunning() {
    return process.isRunning();
  }

  @Override
  public String log() {
    return process.output();
  }

  @Override
  public void pause() throws IOException {
    process.signal("STOP");
  }

  @Override
  public void resume() throws IOException {
    process.signal("CONT");
  }

  @Override
  public void kill() {
    process.kill();
  }

  @Override
  public void close() {
    kill();
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).forEach(ProcessHost::delete);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
