package io.paceline.benchmarks.faults;

import io.paceline.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster of packaged Paceline agents on a dedicated network. Not thread-safe. */
final class AgentCluster implements AutoCloseable {
  private static final Duration SETTLE_MAX = Duration.ofSeconds(90);
  private static final Duration LEAVE_MAX = Duration.ofSeconds(30);
  private static final int SEEDS = 2;
  private static final List<String> AGENT =
      List.of(
          ProcessHandle.current().info().command().orElse("java"),
          "-XX:TieredStopAtLevel=1",
          "-Xmx64m",
          "-XX:+UseSerialGC",
          "-jar",
          Path.of("../../sidecar/target/paceline.jar").toAbsolutePath().toString(),
          "agent",
          "--dns=127.0.0.1:8600",
          "--http=127.0.0.1:8500",
          "--allow-unencrypted");

  private final String profile;
  private final Network network;
  private final Path logs;
  private final MemberViews views = new MemberViews();
  private final @Nullable ChildProcess[] agents;
  private final AtomicLongArray boundNanos;
  private final int[] generations;

  /**
   * Creates a cluster without starting its agents.
   *
   * @param network provides a host for each member; closed with the cluster
   * @param logs the directory for agent logs
   */
  AgentCluster(String profile, Network network, int size, Path logs) {
    this.profile = profile;
    this.network = network;
    this.logs = logs;
    this.agents = new ChildProcess[size];
    this.boundNanos = new AtomicLongArray(size);
    this.generations = new int[size];
  }

  int size() {
    return agents.length;
  }

  static String name(int member) {
    return "node-" + member;
  }

  Network network() {
    return network;
  }

  Path logs() {
    return logs;
  }

  MemberViews views() {
    return views;
  }

  /** Returns all members except the given one. */
  List<Integer> others(int member) {
    return all().filter(i -> i != member).boxed().toList();
  }

  private IntStream all() {
    return IntStream.range(0, size());
  }

  // ---- members ----

  void start(int member, String... options) throws IOException {
    List<String> seeds =
        IntStream.range(0, SEEDS).mapToObj(i -> network.address(i) + ":7946").toList();
    List<String> command = new ArrayList<>(AGENT);
    command.add("--node=" + name(member));
    command.add("--bind=" + network.address(member) + ":7946");
    command.add("--profile=" + profile);
    command.add("--join=" + String.join(",", seeds));
    // Change a tag on every start so that peers can detect the restart.
    command.add("--tag=generation=" + generations[member]++);
    command.addAll(List.of(options));
    views.forget(name(member));
    boundNanos.set(member, 0);
    Path log = logs.resolve(name(member) + ".log");
    agents[member] = network.host(member).start(command, log, line -> onOutput(member, line));
  }

  /**
   * Handles one line of agent output on the reader thread. Always returns false so that the line is
   * also logged.
   */
  private boolean onOutput(int member, String line) {
    long nowNanos = System.nanoTime();
    if (line.contains("listening on")) {
      boundNanos.compareAndSet(member, 0, nowNanos);
    }
    MemberEvent.read(nowNanos, name(member), line).ifPresent(views::add);
    return false;
  }

  /**
   * Returns the {@link System#nanoTime} at which the member's latest process bound its port, or 0
   * if it hasn't yet.
   */
  long boundNanos(int member) {
    return boundNanos.get(member);
  }

  /**
   * Sends SIGTERM, which triggers a graceful leave by default, and waits for the process to exit.
   */
  void terminate(int member) {
    agent(member).terminate();
    if (!agent(member).endsWithin(LEAVE_MAX)) {
      agent(member).kill();
    }
  }

  boolean isRunning(int member) {
    ChildProcess agent = agents[member];
    return agent != null && agent.isRunning();
  }

  ChildProcess agent(int member) {
    ChildProcess agent = agents[member];
    if (agent == null) {
      throw new IllegalStateException(name(member) + " was not started");
    }
    return agent;
  }

  /** Heals the network, starts stopped members, and waits until all see each other as alive. */
  boolean settle() throws IOException, InterruptedException {
    network.heal();
    for (int i = 0; i < size(); i++) {
      if (!isRunning(i)) {
        start(i);
      }
    }
    return views.await(this::allSeeAll, SETTLE_MAX);
  }

  // ---- membership views ----

  boolean allSeeAll() {
    return all().allMatch(this::isUpAtOthers);
  }

  boolean isUpAtOthers(int member) {
    return others(member).stream().allMatch(o -> views.isUp(name(o), name(member)));
  }

  boolean isFailedAtOthers(int member) {
    return others(member).stream().allMatch(o -> views.isFailed(name(o), name(member)));
  }

  /** Counts the failures reported since the given time, excluding members expected to fail. */
  int deathsSince(long nanos, List<Integer> expected) {
    List<String> names = expected.stream().map(AgentCluster::name).toList();
    return views
        .since(nanos, s -> s.type() == MemberEvent.Type.FAILED && !names.contains(s.subject()))
        .size();
  }

  @Override
  public void close() {
    network.close();
  }
}
