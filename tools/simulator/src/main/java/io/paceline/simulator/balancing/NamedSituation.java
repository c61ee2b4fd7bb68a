package io.paceline.simulator.balancing;

import io.paceline.simulator.balancing.InstanceFault.Kind;
import io.paceline.simulator.balancing.Situation.Work;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Typical fault scenarios in which the balancer must meet fixed targets. Each has a single caller,
 * instances with spare workers, and a fault that begins after 10 s.
 */
enum NamedSituation {
  ONE_SILENT("one of 8 goes silent for 5 s; 200 calls a second", 8, 1, Kind.HUNG, 0, 200, 5),
  HALF_SILENT("four of 8 go silent for 5 s; 200 calls a second", 8, 4, Kind.HUNG, 0, 200, 5),
  ONE_SLOW(
      "one of 4 is 100 times slower for 60 s; 20 calls a second", 4, 1, Kind.SLOW, 100, 20, 60),
  ONE_REJECTS(
      "one of 4 answers 429 for 10 s; 200 calls a second", 4, 1, Kind.REJECTING, 429, 200, 10);

  private static final double START = 10;

  final String title;
  private final int instances;
  private final int hit;
  private final Kind kind;
  private final double severity;
  private final double rate;
  private final double seconds;

  NamedSituation(
      String title, int instances, int hit, Kind kind, double severity, double rate, int seconds) {
    this.title = title;
    this.instances = instances;
    this.hit = hit;
    this.kind = kind;
    this.severity = severity;
    this.rate = rate;
    this.seconds = seconds;
  }

  /** Returns how many calls are made during the fault, on average. */
  double callsDuringFault() {
    return rate * seconds;
  }

  /**
   * Returns the number of calls sent to faulty instances during the fault, averaged over several
   * runs. Each run's seed determines the mean call duration (2 to 50 ms) and how durations are
   * distributed.
   */
  double meanSentToFaulty(Contender contender, long firstSeed, int runs) {
    return LongStream.range(firstSeed, firstSeed + runs)
        .mapToInt(seed -> CallSimulation.run(situation(seed), contender).sentToFaulty())
        .average()
        .orElseThrow();
  }

  private Situation situation(long seed) {
    double meanWork = new double[] {0.002, 0.01, 0.05}[Math.floorMod(seed, 3)];
    Work work = Work.values()[Math.floorMod(seed, Work.values().length)];
    InstanceFault fault = new InstanceFault(kind, severity, START, START + seconds);
    List<InstanceFault> faults =
        IntStream.range(0, instances).mapToObj(i -> i < hit ? fault : InstanceFault.NONE).toList();
    int calls = (int) (1.2 * rate * (START + seconds));
    return new Situation(
        seed, 1, calls, rate, work, meanWork, 200, Double.POSITIVE_INFINITY, 10, 0, 0, faults);
  }
}
