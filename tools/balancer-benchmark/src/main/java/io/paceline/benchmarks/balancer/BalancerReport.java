package io.paceline.benchmarks.balancer;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs the benchmarks and prints each ratio next to its target. JMH logs to standard error. */
public final class BalancerReport {
  private static final List<String> TABLES = List.of("spring", "picks", "requests");

  private final boolean quick;

  private BalancerReport(boolean quick) {
    this.quick = quick;
  }

  /**
   * Runs the benchmarks. The optional arguments are {@code --quick} and the names of the tables to
   * print.
   */
  public static void main(String[] args) throws RunnerException {
    List<String> tables = new ArrayList<>(List.of(args));
    BalancerReport report = new BalancerReport(tables.remove("--quick"));
    if (!TABLES.containsAll(tables)) {
      System.err.println(
          "usage: tools/balancer-benchmark/run [--quick] [spring] [picks] [requests]");
      System.exit(2);
    }
    for (String table : tables.isEmpty() ? TABLES : tables) {
      switch (table) {
        case "spring" -> report.spring();
        case "picks" -> report.picks();
        default -> report.requests();
      }
    }
  }

  private void spring() throws RunnerException {
    Collection<RunResult> results = run(SpringPickBenchmark.class);
    head(
        "Spring's default path by instance count, ns | Spring | Paceline | ratio (goal: at most 3)");
    cpuRows(results, "instances");
  }

  private void picks() throws RunnerException {
    Collection<RunResult> results = run(PickBenchmark.class);
    head("a pick, ns | 3 instances | 2000 instances | ratio (goal: at most 4)");
    cpuRows(results, "pick");
  }

  private void requests() throws RunnerException {
    Collection<RunResult> results = run(RequestBenchmark.class);
    head("CPU per HTTP request, ns | plain | Paceline | ratio (goal: at most 1.15)");
    cpuRows(results, "client");
  }

  private static void cpuRows(Collection<RunResult> results, String parameter) {
    for (RunResult result : results) {
      double requests = total(result, "requests");
      row(
          result.getParams().getParam(parameter),
          total(result, "referenceNanos") / requests,
          total(result, "measuredNanos") / requests);
    }
  }

  private Collection<RunResult> run(Class<?> benchmark) throws RunnerException {
    var options =
        new OptionsBuilder()
            .include(benchmark.getName())
            .timeUnit(TimeUnit.NANOSECONDS)
            .shouldFailOnError(true)
            .jvmArgs(
                "-Xms512m",
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-Djmh.shutdownTimeout=0",
                // Without this setting, JDK 17 starts a new thread for every asynchronous response
                // on a two-core machine.
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2");
    if (quick) {
      options.warmupIterations(1).measurementIterations(1).jvmArgsAppend("-XX:TieredStopAtLevel=1");
    }
    return new Runner(
            options.build(),
            OutputFormatFactory.createFormatInstance(System.err, VerboseMode.NORMAL))
        .run();
  }

  private static double total(RunResult result, String counter) {
    return requireNonNull(result.getSecondaryResults().get(counter)).getScore();
  }

  private static void head(String columns) {
    System.out.printf("%n| %s |%n|---|---|---|---|%n", columns);
  }

  private static void row(String label, double base, double value) {
    System.out.printf(
        Locale.ROOT, "| %s | %,.0f | %,.0f | %.2f |%n", label, base, value, value / base);
  }
}
