package io.paceline.testing.differential;

import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.testing.differential.Workload.Fault;
import java.util.List;

/** The child process that runs {@link DifferentialContract}'s comparisons sequentially. */
final class DifferentialMain {
  private DifferentialMain() {}

  /**
   * Runs the comparisons. The first argument is a comma-separated list of host classes. Each
   * further argument names a workload: near, far or a seed.
   */
  public static void main(String[] args) {
    // Keep the shared threads alive, as a running member would.
    SharedThreads.lease();
    boolean passed = false;
    try {
      int violations = 0;
      for (String name : List.of(args).subList(1, args.length)) {
        Workload workload =
            switch (name) {
              case "near" -> Workload.NEAR;
              case "far" -> Workload.FAR;
              default -> Workload.random(Long.parseLong(name));
            };
        System.out.println(workload);
        for (String host : args[0].split(",", -1)) {
          violations +=
              compare(
                  Class.forName(host).asSubclass(Host.class).getConstructor().newInstance(),
                  workload);
        }
      }
      passed = violations == 0;
    } catch (Exception | LinkageError e) {
      e.printStackTrace(System.out);
    } finally {
      // Exit explicitly, because some clients leave threads running.
      System.exit(passed ? 0 : 1);
    }
  }

  /**
   * Runs the workload with and without Paceline, prints the comparison, and returns the number of
   * violations.
   */
  private static int compare(Host host, Workload workload) throws Exception {
    if (workload.fault() == Fault.REJECTING_INSTANCE && !host.retriesElsewhere()) {
      return 0;
    }
    Comparison comparison =
        new Comparison(
            workload,
            Outcome.measure(host, Side.PLAIN, workload),
            Outcome.measure(host, Side.PACELINE, workload));
    System.out.println("  " + host.getClass().getSimpleName() + ": " + comparison.summary());
    List<String> violations = comparison.violations();
    violations.forEach(violation -> System.out.println("    VIOLATION: " + violation));
    return violations.size();
  }
}
