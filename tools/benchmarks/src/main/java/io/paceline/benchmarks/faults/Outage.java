package io.paceline.benchmarks.faults;

import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.testing.ProcessorWait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A fault that runs both on real processes and in the simulator: a fifth of the members stop, one
 * after the other. Their suspicions overlap, so one trial yields many detection times.
 *
 * @param pauses whether a victim gets SIGSTOP instead of SIGKILL
 * @param loss the share of packets that are lost meanwhile
 */
record Outage(String name, boolean pauses, double loss) {
  static final List<Outage> ALL =
      List.of(
          new Outage("pause", true, 0),
          new Outage("kill", false, 0),
          new Outage("kill with 20 % loss", false, 0.2));

  /** The delay between victims. A golden-ratio step spreads them evenly over the probe interval. */
  private static final Duration GAP = Duration.ofMillis(382);

  private static final Duration QUIET = Duration.ofSeconds(15);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(250);

  /**
   * A trial on real processes.
   *
   * @param processorWait see {@link ProcessorWait#share}
   */
  record Measured(Detections detections, double processorWait) {}

  /** Returns the number of victims. They are the last members, because the first ones are seeds. */
  static int victims(int members) {
    return Math.max(1, members / 5);
  }

  /** Runs the outage on a converged cluster. The caller must let the cluster recover afterward. */
  Measured measure(AgentCluster cluster) throws IOException, InterruptedException {
    int survivors = cluster.size() - victims(cluster.size());
    List<Path> processes =
        IntStream.range(0, survivors).mapToObj(i -> cluster.agent(i).procFolder()).toList();
    Detections detections = new Detections(survivors);
    ProcessorWait wait = new ProcessorWait(processes);
    long startNanos = System.nanoTime();
    if (loss > 0) {
      cluster.network().lose(loss);
    }
    for (int victim = survivors; victim < cluster.size(); victim++) {
      TimeUnit.NANOSECONDS.sleep(GAP.toNanos());
      detections.onStopped(AgentCluster.name(victim), System.nanoTime());
      if (pauses) {
        cluster.agent(victim).signal("STOP");
      } else {
        cluster.agent(victim).kill();
      }
    }
    await(cluster, detections, startNanos);
    Measured measured = new Measured(detections, wait.share());
    for (int victim = survivors; pauses && victim < cluster.size(); victim++) {
      cluster.agent(victim).signal("CONT");
    }
    return measured;
  }

  /** Polls for the detections, because checking after every log line would take CPU from agents. */
  private static void await(AgentCluster cluster, Detections detections, long startNanos)
      throws InterruptedException {
    for (long i = TIMEOUT.dividedBy(POLL); i > 0 && detections.missing() > 0; i--) {
      TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
      cluster
          .views()
          .since(startNanos, s -> s.type() == MemberEvent.Type.FAILED)
          .forEach(s -> detections.onFailed(s.observer(), s.subject(), s.atNanos()));
    }
  }

  Detections simulate(int members, long seed) {
    SimulationOptions options = SimulationOptions.lan().withChecks(SimulationOptions.Checks.NONE);
    Simulation simulation = ConvergedStart.cluster(seed, options, members);
    int survivors = members - victims(members);
    Detections detections = new Detections(survivors);
    simulation.watch(
        new Checker() {
          @Override
          public void onMembership(VirtualNode node, MembershipEvent event) {
            if (event instanceof MembershipEvent.Failed) {
              detections.onFailed(node.name(), event.member().name(), simulation.now().toNanos());
            }
          }
        });
    simulation.run(QUIET);
    simulation.network(simulation.networkOptions().withLoss(loss));
    for (VirtualNode victim : simulation.nodes().subList(survivors, members)) {
      simulation.run(GAP);
      detections.onStopped(victim.name(), simulation.now().toNanos());
      if (pauses) {
        victim.pause();
      } else {
        victim.crash(true);
      }
    }
    simulation.runUntil(() -> detections.missing() == 0, TIMEOUT);
    return detections;
  }
}
