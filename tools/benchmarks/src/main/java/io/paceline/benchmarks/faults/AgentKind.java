package io.paceline.benchmarks.faults;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Describes how to launch a Paceline or Serf agent. Both use the same timing and the same two
 * seeds.
 *
 * @param label the name in the results table
 * @param program the command without its options
 * @param bound the log text that shows the agent is listening
 * @param serf whether the agent takes Serf's options rather than Paceline's
 */
record AgentKind(String label, List<String> program, String bound, boolean serf) {
  private static final int PORT = 7946;

  /** Limits heap size and JIT compilation, because many agents share one machine. */
  static final List<String> JVM_FLAGS =
      List.of("-XX:TieredStopAtLevel=1", "-Xmx64m", "-XX:+UseSerialGC");

  /**
   * Describes the Paceline agent.
   *
   * @param archive class data to share, made by {@code -XX:ArchiveClassesAtExit}
   */
  static AgentKind paceline(String jar, Optional<String> archive) {
    List<String> program = new ArrayList<>();
    program.add(ProcessHandle.current().info().command().orElse("java"));
    program.addAll(JVM_FLAGS);
    archive.ifPresent(file -> program.add("-XX:SharedArchiveFile=" + absolute(file)));
    program.addAll(List.of("-jar", absolute(jar), "agent"));
    return new AgentKind("Paceline", program, "listening on", false);
  }

  /** Makes a path absolute, because agents run in the root directory. */
  private static String absolute(String path) {
    return Path.of(path).toAbsolutePath().toString();
  }

  static AgentKind serf(String binary) {
    return new AgentKind("serf", List.of(absolute(binary), "agent"), "Serf agent starting", true);
  }

  /**
   * The launch parameters of one agent.
   *
   * @param profile {@code lan} or {@code local}
   * @param generation the restart count, published as a tag so that peers can see a restart
   */
  record Launch(String name, String address, List<String> seeds, String profile, int generation) {}

  List<String> command(Launch launch) {
    List<String> command = new ArrayList<>(program);
    command.addAll(serf ? serfOptions(launch) : pacelineOptions(launch));
    return command;
  }

  private static List<String> serfOptions(Launch launch) {
    List<String> options =
        new ArrayList<>(
            List.of(
                "-node=" + launch.name(),
                "-bind=" + launch.address() + ":" + PORT,
                "-rpc-addr=127.0.0.1:7373",
                "-profile=" + launch.profile(),
                "-tag=generation=" + launch.generation(),
                "-retry-interval=1s"));
    launch.seeds().forEach(seed -> options.add("-retry-join=" + seed + ":" + PORT));
    return options;
  }

  private static List<String> pacelineOptions(Launch launch) {
    return List.of(
        "--node=" + launch.name(),
        "--bind=" + launch.address() + ":" + PORT,
        "--dns=127.0.0.1:8600",
        "--http=127.0.0.1:8500",
        "--profile=" + launch.profile(),
        "--tag=generation=" + launch.generation(),
        "--allow-unencrypted",
        "--join=" + String.join(",", launch.seeds()));
  }
}
