package io.paceline.simulator.cli;

import io.paceline.simulator.balancing.BalancerReport;
import io.paceline.simulator.lifeguard.LifeguardReport;
import io.paceline.simulator.scale.CrashRun;
import io.paceline.simulator.scale.ScaleReport;
import io.paceline.simulator.scale.SteadyStateRun;
import io.paceline.simulator.swarm.OrdinaryLife;
import io.paceline.simulator.swarm.SeedRange;
import io.paceline.simulator.swarm.Swarm;
import io.paceline.simulator.swarm.SwarmReport;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/**
 * The simulator's command-line entry point, for running or replaying seeds and running experiments.
 */
@Command(
    name = "simulator.jar",
    description = "Simulates clusters under random, reproducible faults.",
    sortOptions = false,
    footer = "%nExit code: 0 all passed, 1 a run failed, 2 wrong usage.")
public final class SimulatorMain implements Callable<Integer> {
  private static final int FAILED = 1;
  private static final int MAX_COUNT = 1_000_000;

  @Option(
      names = {"--seed", "--seeds"},
      paramLabel = "N|A..B",
      description =
          "run one seed, or all from A to B and print which failed (default: a fresh one, which is"
              + " printed)")
  private Seeds seeds = Seeds.fresh();

  @Option(names = "--nodes", paramLabel = "N", description = "number of nodes (default: 10)")
  private int nodes = 10;

  @Option(
      names = "--duration",
      paramLabel = "D",
      description = "virtual time, for instance 120s or 5m (default: 120s)")
  private Duration duration = Duration.ofMinutes(2);

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "parallel simulations (default: all processors)")
  private int threads = Runtime.getRuntime().availableProcessors();

  @Option(names = "--trace", description = "print every event with its virtual time and node")
  private boolean trace;

  @Option(names = "--trace-hash", description = "print a hash of all events")
  private boolean traceHash;

  @Option(names = "--calm", description = "inject no faults: measure how fast a large cluster runs")
  private boolean calm;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "print this help")
  boolean help;

  private final PrintStream out;
  private final CommandLine parser;

  SimulatorMain(PrintStream out, PrintStream err) {
    this.out = out;
    this.parser =
        new CommandLine(this)
            .registerConverter(Seeds.class, Seeds::parse)
            .registerConverter(int.class, SimulatorMain::parseCount)
            .registerConverter(Duration.class, SimulatorMain::parseDuration)
            .setOut(new PrintWriter(out, true, Charset.defaultCharset()))
            .setErr(new PrintWriter(err, true, Charset.defaultCharset()));
  }

  public static void main(String[] arguments) {
    System.exit(new SimulatorMain(System.out, System.err).execute(arguments));
  }

  /** Runs the command and returns its exit code. */
  int execute(String... arguments) {
    return parser.execute(arguments);
  }

  @Override
  public Integer call() {
    boolean passed;
    if (calm) {
      passed = SteadyStateRun.run(seeds.first(), nodes, duration, out);
    } else if (seeds.first() == seeds.last()) {
      passed = runSeed();
    } else {
      passed = runRange(seeds, seed -> new Swarm(seed, nodes, duration, null).run());
    }
    return passed ? ExitCode.OK : FAILED;
  }

  @Command(description = "Scales, restarts and replaces 1 to 100 members, as an orchestrator does.")
  int life(
      @Option(
              names = {"--seed", "--seeds"},
              paramLabel = "N|A..B",
              defaultValue = "1..100",
              description = "one deployment for each seed (default: 1..100)")
          Seeds deployments,
      @Option(names = "--trace", description = "print every event with its virtual time and node")
          boolean printsEvents) {
    requireOptionsAfterCommand();
    boolean passed =
        runRange(
            deployments, seed -> new OrdinaryLife(seed, printsEvents ? out::println : null).run());
    return passed ? ExitCode.OK : FAILED;
  }

  @Command(
      description = "Measures false positives and detection times as the Lifeguard paper does.")
  int lifeguard(
      @Option(
              names = {"--seed", "--seeds"},
              paramLabel = "N|A..B",
              defaultValue = "1",
              description = "one round for each seed; nine cover the paper's grid (default: 1)")
          Seeds rounds,
      @Option(names = "--reduced", description = "use the smaller CI grid") boolean reduced) {
    return runExperiment(
        () -> LifeguardReport.of(reduced, rounds.first(), rounds.last()).write(out));
  }

  @Command(
      description =
          "Measures convergence, detection and cost with 10, 100, 1,000, 5,000 and 10,000 members.")
  int scale(
      @Option(
              names = "--nodes",
              paramLabel = "N",
              defaultValue = "10000",
              description = "the largest cluster (default: 10000, which needs -Xmx8g)")
          int maxMembers,
      @Option(
              names = "--seed",
              paramLabel = "N",
              defaultValue = "1",
              description = "the seed (default: 1)")
          long seed) {
    require(
        maxMembers >= ScaleReport.MIN_MEMBERS,
        "--nodes must be at least " + ScaleReport.MIN_MEMBERS + " for scale, got " + maxMembers);
    return runExperiment(() -> ScaleReport.run(seed, maxMembers, out));
  }

  @Command(
      description = "Measures how soon a killed member's instance is hidden, and what that costs.")
  int crash(
      @Option(
              names = "--nodes",
              paramLabel = "N",
              defaultValue = "5000",
              description = "the size of the cluster (default: 5000)")
          int members,
      @Option(
              names = "--seed",
              paramLabel = "N",
              defaultValue = "1",
              description = "the seed (default: 1)")
          long seed) {
    require(
        members >= ScaleReport.MIN_MEMBERS,
        "--nodes must be at least " + ScaleReport.MIN_MEMBERS + " for crash, got " + members);
    return runExperiment(() -> CrashRun.run(seed, members, out));
  }

  @Command(description = "Compares the load balancer with four others, in random situations.")
  int balancing(
      @Option(
              names = {"--seed", "--seeds"},
              paramLabel = "N|A..B",
              defaultValue = "1..100",
              description = "one situation for each seed (default: 1..100)")
          Seeds situations) {
    // Silence the balancers, which would otherwise log thousands of ejections.
    System.setProperty("org.slf4j.simpleLogger.log.io.paceline.catalog.balancer", "error");
    return runExperiment(() -> BalancerReport.of(situations.first(), situations.last()).write(out));
  }

  private boolean runSeed() {
    Swarm swarm = new Swarm(seeds.first(), nodes, duration, trace ? out::println : null);
    out.println("seed " + seeds.first() + ": " + swarm.plan());
    SwarmReport report = swarm.run();
    if (traceHash) {
      out.println("trace hash " + report.traceHashText());
    }
    out.println(report.text());
    return report.passed();
  }

  private boolean runRange(Seeds range, LongFunction<SwarmReport> run) {
    SeedRange.Outcome outcome =
        new SeedRange(range.first(), range.last(), run).run(threads, this::printIfFailed);
    out.println(outcome.text());
    return outcome.failed() == 0;
  }

  private void printIfFailed(SwarmReport report) {
    if (!report.passed()) {
      out.println(report.text());
    }
  }

  private int runExperiment(Runnable experiment) {
    requireOptionsAfterCommand();
    experiment.run();
    return ExitCode.OK;
  }

  private void requireOptionsAfterCommand() {
    require(parser.getParseResult().matchedOptions().isEmpty(), "options must follow the command");
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(parser, message);
    }
  }

  private static int parseCount(String text) {
    long count = parseNumber(text);
    if (count < 1 || count > MAX_COUNT) {
      throw new TypeConversionException("must be 1 to " + MAX_COUNT + ", got " + text);
    }
    return (int) count;
  }

  private static Duration parseDuration(String text) {
    long unitSeconds = text.endsWith("m") ? 60 : text.endsWith("h") ? 3600 : 1;
    return Duration.ofSeconds(unitSeconds * parseCount(text.replaceFirst("[smh]$", "")));
  }

  private static long parseNumber(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new TypeConversionException("requires a number, got \"" + text + "\"");
    }
  }

  /** A range of seeds, including both ends. */
  private record Seeds(long first, long last) {
    static Seeds fresh() {
      long seed = ThreadLocalRandom.current().nextLong(1_000_000_000_000L);
      return new Seeds(seed, seed);
    }

    static Seeds parse(String text) {
      String[] ends = text.split("\\.\\.", 2);
      long first = parseNumber(ends[0]);
      long last = parseNumber(ends[ends.length - 1]);
      if (last < first) {
        throw new TypeConversionException(last + " must not be below " + first);
      }
      return new Seeds(first, last);
    }
  }
}
