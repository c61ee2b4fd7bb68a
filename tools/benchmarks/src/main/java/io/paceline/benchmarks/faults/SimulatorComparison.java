package io.paceline.benchmarks.faults;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.simulator.mutation.Mechanism;
import io.paceline.simulator.mutation.MutantLoader;
import io.paceline.simulator.report.MarkdownTable;
import io.paceline.simulator.report.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Compares the detection times of real clusters with the simulator's, one cluster after the other.
 * For serf, the simulated engine uses only Lifeguard's mechanisms.
 */
final class SimulatorComparison {
  /**
   * A trial is discarded if any thread spent more than this fraction of its time waiting for CPU.
   */
  private static final double WAIT_MAX = 0.05;

  private static final int SIMULATIONS = 30;
  private static final Duration QUIET = Duration.ofSeconds(3);
  private static final Set<Mechanism> NOT_IN_MEMBERLIST =
      Mechanism.allBut(Mechanism.LHA_PROBE, Mechanism.LHA_SUSPICION, Mechanism.BUDDY_SYSTEM);

  private record Simulated(double medianSeconds, String falseFailures) {}

  private record Simulations(Outage outage, int members, long firstSeed)
      implements Supplier<Simulated> {
    @Override
    public Simulated get() {
      List<Detections> trials =
          LongStream.range(0, SIMULATIONS)
              .mapToObj(i -> outage.simulate(members, firstSeed + i))
              .toList();
      return new Simulated(seconds(trials).median(), falseFailures(trials));
    }
  }

  private final Options options;
  private final MarkdownTable table =
      new MarkdownTable(
          "cluster",
          "fault",
          "victims",
          "real: quartiles, s",
          "simulated: median, s",
          "within the quartiles",
          "false failures per trial, real / simulated",
          "processor wait, %");

  SimulatorComparison(Options options) {
    this.options = options;
  }

  /** Runs the comparison and returns its table. Stops testing a cluster that fails to converge. */
  String run(List<AgentKind> kinds) throws IOException, InterruptedException {
    for (int members : options.compare) {
      for (AgentKind kind : kinds) {
        measure(kind, members).forEach((outage, trials) -> addRow(kind, members, outage, trials));
      }
    }
    return table.toString();
  }

  private Map<Outage, List<Outage.Measured>> measure(AgentKind kind, int members)
      throws IOException, InterruptedException {
    Map<Outage, List<Outage.Measured>> trials = new LinkedHashMap<>();
    Path logs = Files.createDirectories(options.logs().resolve(kind.label() + "-" + members));
    Network network = new Network(members);
    try (AgentCluster cluster = new AgentCluster(kind, "lan", network, members, logs)) {
      for (int trial = 1; trial <= options.trials(); trial++) {
        for (Outage outage : Outage.ALL) {
          if (!cluster.settleInTurn()) {
            System.err.println("the cluster did not converge; skipping its other trials: " + logs);
            return trials;
          }
          TimeUnit.NANOSECONDS.sleep(QUIET.toNanos());
          System.err.printf("%d %s: %s, trial %d%n", members, kind.label(), outage.name(), trial);
          trials.computeIfAbsent(outage, key -> new ArrayList<>()).add(outage.measure(cluster));
        }
      }
    }
    return trials;
  }

  private void addRow(AgentKind kind, int members, Outage outage, List<Outage.Measured> trials) {
    List<Outage.Measured> valid =
        trials.stream().filter(t -> t.processorWait() <= WAIT_MAX).toList();
    List<Outage.Measured> shown = valid.isEmpty() ? trials : valid;
    List<Detections> real = shown.stream().map(Outage.Measured::detections).toList();
    Simulations task = new Simulations(outage, members, options.seed);
    Simulated simulated =
        kind.serf() ? MutantLoader.without(NOT_IN_MEMBERLIST).run(task) : task.get();
    Samples measured = seconds(real);
    double lower = measured.quantile(0.25);
    double upper = measured.quantile(0.75);
    double median = simulated.medianSeconds();
    String within = lower <= median && median <= upper ? "yes" : "NO";
    table.row(
        members + " " + kind.label(),
        outage.name(),
        number(shown.size() * Outage.victims(members), 0),
        number(lower, 2) + " / " + number(measured.median(), 2) + " / " + number(upper, 2),
        number(median, 2),
        valid.isEmpty() ? "does not count: waited for the processor" : within,
        falseFailures(real) + " / " + simulated.falseFailures(),
        number(
            100 * shown.stream().mapToDouble(Outage.Measured::processorWait).max().orElseThrow(),
            1));
  }

  private static Samples seconds(List<Detections> trials) {
    return Samples.of(trials.stream().flatMapToDouble(Detections::seconds));
  }

  private static String falseFailures(List<Detections> trials) {
    return number(Samples.of(trials.stream().mapToDouble(Detections::falseFailures)).mean(), 1);
  }
}
