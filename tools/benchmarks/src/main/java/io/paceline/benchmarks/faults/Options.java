package io.paceline.benchmarks.faults;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The command line of {@link FaultMatrix}. Not changed after it is parsed. */
final class Options {
  private static final Duration LONG = Duration.ofMinutes(5);

  /**
   * Moves long trials forward in the queue, so that the run does not end waiting for one of them.
   */
  private static final double HASTE = 0.6;

  @Option(names = "--jar", required = true, description = "the sidecar's jar")
  String jar = "";

  @Option(
      names = "--archive",
      description = "a shared class data archive that speeds up agent startup")
  Optional<String> archive = Optional.empty();

  @Option(names = "--serf", required = true, description = "the Serf binary")
  String serf = "";

  @Option(names = "--rows", split = ",", description = "the rows to run (default: all)")
  List<Row> rows = new ArrayList<>(Rows.ALL);

  @Option(
      names = "--compare",
      split = ",",
      description = "compare real clusters of these sizes with the simulator")
  List<Integer> compare = new ArrayList<>();

  @Option(
      names = "--trials",
      description = "trials per row and system (default: 30; 3 with --compare)")
  private Optional<Integer> trials = Optional.empty();

  @Option(
      names = "--minutes",
      description = "the time budget; no trial starts that would exceed it")
  long minutes = 10_000;

  @Option(names = "--lanes", description = "parallel clusters of each kind")
  int lanes = 3;

  @Option(names = "--nodes", description = "members per cluster")
  int nodes = 6;

  @Option(names = "--profile", description = "the timing: lan or local")
  String profile = "lan";

  @Option(names = "--seed", description = "chooses the victims")
  long seed = 1;

  @Option(names = "--results", description = "the results file; trials already in it are skipped")
  Path results = Path.of("fault-matrix.tsv");

  @Option(names = "--logs", description = "a folder for the agents' logs (default: RESULTS.logs)")
  private Optional<Path> logs = Optional.empty();

  /**
   * Parses the arguments. The last value of an option wins, so users can override script defaults.
   */
  static Options parse(String... args) {
    Options options = new Options();
    new CommandLine(options)
        .registerConverter(Row.class, Rows::named)
        .setOverwrittenOptionsAllowed(true)
        .parseArgs(args);
    return options;
  }

  int trials() {
    return trials.orElse(compare.isEmpty() ? 30 : 3);
  }

  Path logs() {
    return logs.orElse(Path.of(results + ".logs")).toAbsolutePath();
  }

  /** Returns all trials in start order. */
  List<Lanes.Trial> plan() {
    List<Lanes.Trial> plan = new ArrayList<>();
    for (Row row : rows) {
      for (int number = 1; number <= trials(); number++) {
        plan.add(new Lanes.Trial(row, number));
      }
    }
    plan.sort(Comparator.comparingDouble(Options::turn));
    return plan;
  }

  private static double turn(Lanes.Trial trial) {
    boolean isLong = trial.row().length().compareTo(LONG) > 0;
    return isLong ? trial.number() * HASTE : trial.number();
  }
}
