package io.paceline.simulator;

import io.paceline.simulator.lifeguard.LifeguardReport;
import io.paceline.simulator.scale.ScaleReport;
import io.paceline.simulator.swarm.SeedRange;
import io.paceline.simulator.swarm.SeedRun;
import io.paceline.simulator.swarm.Swarm;
import io.paceline.simulator.swarm.SwarmReport;
import io.paceline.simulator.wan.WanScaleRun;
import io.paceline.simulator.wan.WanSwarm;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The simulator's command line: runs seeds, replays one, measures. */
public final class SimulatorMain {
  private static final int FAILED = 1;
  private static final int WRONG_USAGE = 2;

  private SimulatorMain() {}

  public static void main(String[] arguments) {
    System.exit(run(arguments, System.out, System.err));
  }

  /** Does what is asked; returns the exit code. */
  static int run(String[] arguments, PrintStream out, PrintStream err) {
    CommandLine line;
    try {
      long fresh = ThreadLocalRandom.current().nextLong(1_000_000_000_000L);
      line = CommandLine.parse(Arrays.asList(arguments), fresh);
    } catch (IllegalArgumentException e) {
      err.println(e.getMessage());
      err.println("Try --help.");
      return WRONG_USAGE;
    }
    if (line.help()) {
      out.print(CommandLine.USAGE);
      return 0;
    }
    if (line.lifeguard() || line.scale()) {
      return runExperiment(line, out, err);
    }
    if (line.calm()) {
      boolean agreed =
          line.datacenters() > 1
              ? WanScaleRun.run(
                  line.firstSeed(), line.datacenters(), line.nodes(), line.duration(), out)
              : new SteadyStateRun(line.firstSeed(), line.nodes(), line.duration(), out).run();
      return agreed ? 0 : FAILED;
    }
    return line.isRange() ? runRange(line, out) : runSeed(line, out);
  }

  private static int runExperiment(CommandLine line, PrintStream out, PrintStream err) {
    try {
      if (line.scale()) {
        ScaleReport.run(line.firstSeed(), line.nodes(), line.charts(), out);
      } else {
        LifeguardReport.of(line.reduced(), line.firstSeed(), line.lastSeed())
            .write(out, line.charts());
      }
      return 0;
    } catch (IOException e) {
      err.println("could not write charts to " + line.charts() + ": " + e);
      return FAILED;
    }
  }

  private static int runSeed(CommandLine line, PrintStream out) {
    Consumer<String> lines = line.trace() ? out::println : null;
    SeedRun swarm = swarm(line, line.firstSeed(), lines);
    out.println("seed " + line.firstSeed() + ": " + swarm.plan());
    SwarmReport report = swarm.run();
    if (line.traceHash()) {
      out.println("trace hash " + report.traceHashText());
    }
    out.println(report.text());
    return report.passed() ? 0 : FAILED;
  }

  private static int runRange(CommandLine line, PrintStream out) {
    SeedRange range =
        new SeedRange(line.firstSeed(), line.lastSeed(), seed -> swarm(line, seed, null).run());
    SeedRange.Outcome outcome = range.run(line.threads(), report -> print(report, out));
    out.println(outcome.text());
    return outcome.failed() == 0 ? 0 : FAILED;
  }

  private static SeedRun swarm(CommandLine line, long seed, @Nullable Consumer<String> trace) {
    return line.datacenters() > 1
        ? new WanSwarm(seed, line.datacenters(), line.nodes(), line.duration(), trace)
        : new Swarm(seed, line.nodes(), line.duration(), trace);
  }

  private static void print(SwarmReport report, PrintStream out) {
    if (!report.passed()) {
      out.println(report.text());
    }
  }
}
