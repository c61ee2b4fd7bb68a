package io.paceline.benchmarks.calls;

import io.paceline.testing.RoutedNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs one trial against one system and prints the samples for {@code tools/benchmarks/run}. */
public final class CallsBenchmark implements Callable<Integer> {
  enum Trial {
    FAULTS,
    DEGRADED
  }

  @Option(names = "--trial")
  Trial trial = Trial.FAULTS;

  @Option(names = "--system")
  SystemUnderTest system = SystemUnderTest.PACELINE;

  @Option(names = "--instances", required = true)
  int instances;

  @Option(names = "--rate", required = true, description = "requests per second")
  int rate;

  @Option(names = "--faults", description = "the number of faults to inject")
  int faults;

  @Option(names = "--seed", description = "the seed that selects faults and victims")
  long seed;

  @Option(names = "--seconds", description = "how long an instance stays degraded")
  int seconds;

  @Option(names = "--logs", required = true)
  Path logs = Path.of("");

  @Mixin Installation programs = new Installation();

  private CallsBenchmark() {}

  public static void main(String[] args) {
    System.exit(
        new CommandLine(new CallsBenchmark())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(args));
  }

  @Override
  public Integer call() throws Exception {
    try (ProcessGroup group = new ProcessGroup(logs);
        RoutedNetwork network = new RoutedNetwork()) {
      var deployment = new OrdersDeployment(system, instances, network, group, programs);
      switch (trial) {
        case FAULTS ->
            new FaultTrial(deployment, network, rate, seed).run(faults, CallsBenchmark::print);
        case DEGRADED ->
            new DegradedTrial(deployment, Duration.ofSeconds(seconds))
                .run(rate, CallsBenchmark::print);
      }
    }
    return 0;
  }

  private static void print(String metric, double value) {
    System.out.println("sample " + metric + " " + value);
  }
}
