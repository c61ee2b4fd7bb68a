package io.paceline.simulator;

import io.paceline.simulator.scale.ScaleReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The parsed command line.
 *
 * @param firstSeed the first seed
 * @param lastSeed the last seed, inclusive
 * @param threads how many simulations run in parallel
 * @param trace whether to print everything that happens
 * @param traceHash whether to print the hash of everything that happens
 * @param calm whether faults are off and only speed is measured
 * @param lifeguard whether to run the experiments of the Lifeguard paper
 * @param reduced whether they use the reduced grid
 * @param scale whether to measure clusters of up to {@code nodes} members
 * @param charts the folder for charts
 */
record CommandLine(
    long firstSeed,
    long lastSeed,
    int datacenters,
    int nodes,
    Duration duration,
    int threads,
    boolean trace,
    boolean traceHash,
    boolean calm,
    boolean lifeguard,
    boolean reduced,
    boolean scale,
    Path charts,
    boolean help) {

  static final String USAGE =
      """
      Usage: java -jar simulator.jar [--seed N | --seeds A..B] [options]
             java -jar simulator.jar lifeguard [--reduced] [--seeds A..B] [--charts DIR]
             java -jar simulator.jar scale [--nodes N] [--seed N] [--charts DIR]

        --seed N        run one seed (default: a fresh one, which is printed)
        --seeds A..B    run all seeds from A to B, and print which failed
        --nodes N       number of nodes (default 10)
        --datacenters N link this many pools of --nodes each: up to 5, or 64 with --calm,
                        which then measures what a member pays for them (default 1)
        --duration D    virtual time, for instance 120s or 5m (default 120s)
        --threads N     parallel simulations (default: all processors)
        --trace         print everything that happens, with virtual time and node
        --trace-hash    print the hash of everything that happens
        --calm          inject no faults: measure how fast a large cluster runs
        --help          print this help

      lifeguard measures false positives and detection times as the Lifeguard paper does.

        --seeds A..B    one round for each seed; nine cover the paper's grid (default 1..1)
        --reduced       use the small grid of CI
        --charts DIR    where the charts are written (default target/charts)

      scale measures convergence, detection and cost with 10, 100, 1,000, 5,000 and 10,000 members.

        --nodes N       the largest cluster (default 10000, which needs -Xmx8g)
        --seed N        the seed (default 1)
        --charts DIR    where the charts are written (default target/charts)

      Exit code: 0 all passed, 1 a run failed, 2 wrong usage.
      """;

  boolean isRange() {
    return firstSeed != lastSeed;
  }

  /**
   * Reads the arguments.
   *
   * @throws IllegalArgumentException naming what is wrong
   */
  static CommandLine parse(List<String> arguments, long freshSeed) {
    Parsed parsed = new Parsed(freshSeed);
    ArrayDeque<String> rest = new ArrayDeque<>(arguments);
    if ("lifeguard".equals(rest.peek())) {
      rest.remove();
      parsed.takeLifeguard(rest);
    } else if ("scale".equals(rest.peek())) {
      rest.remove();
      parsed.takeScale(rest);
    }
    while (!rest.isEmpty()) {
      parsed.take(rest.remove(), rest);
    }
    return parsed.toCommandLine();
  }

  private static final class Parsed {
    private long firstSeed;
    private long lastSeed;
    private int datacenters = 1;
    private int nodes = 10;
    private Duration duration = Duration.ofMinutes(2);
    private int threads = Runtime.getRuntime().availableProcessors();
    private boolean trace;
    private boolean traceHash;
    private boolean calm;
    private boolean lifeguard;
    private boolean reduced;
    private boolean scale;
    private Path charts = Path.of("target", "charts");
    private boolean help;

    private Parsed(long freshSeed) {
      firstSeed = freshSeed;
      lastSeed = freshSeed;
    }

    private void take(String option, ArrayDeque<String> rest) {
      switch (option) {
        case "--seed" -> {
          firstSeed = number(option, value(option, rest));
          lastSeed = firstSeed;
        }
        case "--seeds" -> takeRange(option, value(option, rest));
        case "--datacenters" -> datacenters = atLeastOne(option, value(option, rest));
        case "--nodes" -> nodes = atLeastOne(option, value(option, rest));
        case "--duration" -> duration = duration(option, value(option, rest));
        case "--threads" -> threads = atLeastOne(option, value(option, rest));
        case "--trace" -> trace = true;
        case "--trace-hash" -> traceHash = true;
        case "--calm" -> calm = true;
        case "--help", "-h" -> help = true;
        default -> throw new IllegalArgumentException("unknown option " + option);
      }
    }

    private void takeLifeguard(ArrayDeque<String> rest) {
      lifeguard = true;
      reduced = rest.removeIf("--reduced"::equals);
      firstSeed = 1;
      lastSeed = 1;
      takeOptionsOf("lifeguard", List.of("--seed", "--seeds"), rest);
    }

    private void takeScale(ArrayDeque<String> rest) {
      scale = true;
      firstSeed = 1;
      lastSeed = 1;
      nodes = 10_000;
      takeOptionsOf("scale", List.of("--seed", "--nodes"), rest);
      if (nodes < ScaleReport.MEMBERS_MIN) {
        throw new IllegalArgumentException(
            "--nodes must be at least " + ScaleReport.MEMBERS_MIN + " for scale, got " + nodes);
      }
    }

    private void takeOptionsOf(String command, List<String> allowed, ArrayDeque<String> rest) {
      while (!rest.isEmpty()) {
        String option = rest.remove();
        if (option.equals("--charts")) {
          charts = Path.of(value(option, rest));
        } else if (allowed.contains(option) || option.equals("--help") || option.equals("-h")) {
          take(option, rest);
        } else {
          throw new IllegalArgumentException(command + " has no option " + option);
        }
      }
    }

    private void takeRange(String option, String value) {
      int dots = value.indexOf("..");
      if (dots < 0) {
        throw new IllegalArgumentException(option + " requires A..B, got \"" + value + "\"");
      }
      firstSeed = number(option, value.substring(0, dots));
      lastSeed = number(option, value.substring(dots + 2));
      if (lastSeed < firstSeed) {
        throw new IllegalArgumentException(
            option + ": " + lastSeed + " must not be below " + firstSeed);
      }
    }

    private CommandLine toCommandLine() {
      if (datacenters > 1 && (datacenters > (calm ? 64 : 5) || nodes < 4 || nodes > 10_000)) {
        throw new IllegalArgumentException(
            "--datacenters must be at most 5, or 64 with --calm, and needs 4 to 10000 --nodes");
      }
      return new CommandLine(
          firstSeed,
          lastSeed,
          datacenters,
          nodes,
          duration,
          threads,
          trace,
          traceHash,
          calm,
          lifeguard,
          reduced,
          scale,
          charts,
          help);
    }

    private static String value(String option, ArrayDeque<String> rest) {
      if (rest.isEmpty()) {
        throw new IllegalArgumentException(option + " requires a value");
      }
      return rest.remove();
    }

    private static long number(String option, String value) {
      try {
        return Long.parseLong(value);
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(option + " requires a number, got \"" + value + "\"", e);
      }
    }

    private static int atLeastOne(String option, String value) {
      long number = number(option, value);
      if (number < 1 || number > 1_000_000) {
        throw new IllegalArgumentException(option + " must be 1 to 1000000, got " + value);
      }
      return (int) number;
    }

    private static Duration duration(String option, String value) {
      long seconds = value.endsWith("m") ? 60 : value.endsWith("h") ? 3600 : 1;
      String digits = value.replaceFirst("[smh]$", "");
      return Duration.ofSeconds(seconds * atLeastOne(option, digits));
    }
  }
}
