package io.paceline.benchmarks.scale;

import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.swim.SwimMath;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures the process CPU time and post-GC heap size of one real agent in a cluster of simulated
 * peers ({@link StandIns}). See {@code tools/benchmarks/scale/run}.
 */
public final class OneAmongMany {
  private static final String NAME = "agent";
  private static final int PORT = 17_946;
  private static final int JOIN_SECONDS = 60;
  private static final int CHURN_SECONDS = 5;
  private static final long SECOND_NANOS = 1_000_000_000;

  private final int members;
  private final StandIns standIns;
  private final Process agent;

  private OneAmongMany(int members, StandIns standIns, Process agent) {
    this.members = members;
    this.standIns = standIns;
    this.agent = agent;
  }

  /**
   * Runs the benchmark. The arguments are the cluster size, the phase duration in seconds, and the
   * command that starts the agent.
   */
  public static void main(String[] arguments)
      throws IOException, WireFormatException, InterruptedException {
    int members = Integer.parseInt(arguments[0]);
    int seconds = Integer.parseInt(arguments[1]);
    List<String> command = new ArrayList<>(List.of(arguments).subList(2, arguments.length));
    // Derive the address from the PID so that parallel runs don't conflict.
    String ip = "127." + (128 + ProcessHandle.current().pid() % 127) + ".0.1";
    try (StandIns standIns = new StandIns(members - 1, new InetSocketAddress(ip, PORT))) {
      command.addAll(
          List.of("--node=" + NAME, "--bind=" + ip + ":" + PORT, "--join=" + standIns.seed()));
      command.addAll(List.of("--dns=" + ip + ":0", "--http=" + ip + ":0"));
      Process agent =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      Runtime.getRuntime().addShutdownHook(new Thread(agent::destroyForcibly));
      OneAmongMany run = new OneAmongMany(members, standIns, agent);
      System.out.println(
          "| members | phase | CPU, percent of a core | heap, MB | packets/s | push/pulls |");
      System.out.println("|---|---|---|---|---|---|");
      run.measure("start and join", JOIN_SECONDS, false);
      run.measure("idle", seconds, false);
      run.measure("churn", seconds, true);
      agent.destroyForcibly().waitFor();
    }
  }

  private void measure(String phase, int seconds, boolean churn)
      throws IOException, WireFormatException {
    long start = System.nanoTime();
    long cpu = cpuNanos();
    long packets = standIns.packetsReceived();
    long pushPulls = standIns.pushPulls();
    long alive = run(seconds, churn);
    if (alive != members) {
      throw new IllegalStateException(
          "the agent sees " + alive + " of " + members + " members alive");
    }
    double elapsed = (double) (System.nanoTime() - start);
    double percent = 100.0 * (cpuNanos() - cpu) / elapsed;
    System.out.printf(
        Locale.ROOT,
        "| %,d | %s | %.2f | %.1f | %.1f | %d |%n",
        members,
        phase,
        percent,
        heapBytes(agent, standIns) / 1e6,
        (standIns.packetsReceived() - packets) * 1e9 / elapsed,
        standIns.pushPulls() - pushPulls);
  }

  /**
   * Sends the agent the traffic it would receive in a real cluster. Returns the number of members
   * that it considers alive.
   */
  private long run(int seconds, boolean churn) throws IOException, WireFormatException {
    long baseNanos = SwimConfig.lan().pushPull().interval().toNanos();
    long pushPullSeconds = SwimMath.pushPullIntervalNanos(baseNanos, members) / SECOND_NANOS;
    long start = System.nanoTime();
    long alive = 0;
    for (int second = 1; second <= seconds; second++) {
      standIns.ping(NAME);
      // Skip churn in the final second, because the agent needs a second to mark a member as dead.
      if (churn && second % CHURN_SECONDS == 1 && second < seconds) {
        standIns.replaceOne();
      }
      standIns.serveUntil(start + second * SECOND_NANOS);
      if ((seconds - second) % pushPullSeconds == 0) {
        alive = standIns.pushPull();
      }
    }
    return alive;
  }

  private long cpuNanos() {
    return agent.info().totalCpuDuration().orElseThrow().toNanos();
  }

  /**
   * Reads the live heap size from a class histogram, which forces a GC. The simulated peers keep
   * answering the agent's probes in the meantime.
   */
  static long heapBytes(Process agent, StandIns standIns) throws IOException, WireFormatException {
    Path histogram = Files.createTempFile("histogram", ".txt");
    try {
      Process jcmd =
          new ProcessBuilder("jcmd", Long.toString(agent.pid()), "GC.class_histogram")
              .redirectOutput(histogram.toFile())
              .start();
      while (jcmd.isAlive()) {
        standIns.serveUntil(System.nanoTime() + SECOND_NANOS / 10);
      }
      String text = Files.readString(histogram).strip();
      return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1));
    } finally {
      Files.delete(histogram);
    }
  }
}
