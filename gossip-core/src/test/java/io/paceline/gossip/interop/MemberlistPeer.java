package io.paceline.gossip.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/** A real memberlist process without Serf ({@code tests/peers/memberlist}). */
final class MemberlistPeer implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String MEMBERS = "members: ";

  private final String name;
  private final String ip;
  private final Path log;
  private final Process process;

  private MemberlistPeer(String name, String ip, Path log, Process process) {
    this.name = name;
    this.ip = ip;
    this.log = log;
    this.process = process;
  }

  /**
   * Starts a peer on port 7946 of the given address and waits until it is listening and has
   * attempted to join.
   */
  static MemberlistPeer start(String name, String ip, Path folder, List<String> options)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(RealProgram.MEMBERLIST.path().toString()));
    command.addAll(List.of("-name", name, "-bind", ip));
    command.addAll(options);
    Path log = Files.createTempFile(folder, name + "-", ".log"); // names may be reused
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    MemberlistPeer peer = new MemberlistPeer(name, ip, log, process);
    peer.awaitLine(MEMBERS);
    return peer;
  }

  String seed() {
    return ip + ":7946";
  }

  /** Waits for an output line that contains this text. */
  void awaitLine(String part) {
    await(part, () -> logLines().stream().anyMatch(line -> line.contains(part)));
  }

  /** Waits until the peer's member list contains exactly the given names, in order. */
  void awaitMembers(String... names) {
    String wanted = MEMBERS + String.join(" ", names);
    await(
        wanted,
        () ->
            logLines().stream()
                .filter(line -> line.startsWith(MEMBERS))
                .reduce("", (earlier, later) -> later)
                .equals(wanted));
  }

  private void await(String what, Callable<Boolean> condition) {
    Awaitility.await(name + ": " + what)
        .atMost(TIMEOUT)
        .until(
            () -> {
              assertThat(process.isAlive()).as(() -> log + " tells why it ended").isTrue();
              return condition.call();
            });
  }

  List<String> logLines() throws IOException {
    return Files.readAllLines(log);
  }

  /** Kills the process with SIGKILL. */
  @Override
  public void close() {
    process.destroyForcibly();
    Awaitility.await().atMost(TIMEOUT).until(() -> !process.isAlive());
  }
}
