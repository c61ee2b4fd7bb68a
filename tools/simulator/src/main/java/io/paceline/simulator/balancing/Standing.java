package io.paceline.simulator.balancing;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** A balancer's results across a set of situations, compared with round robin. */
record Standing(Contender contender, List<Match> matches) {
  /**
   * Added to both failure counts so that, for example, 2 failures versus 0 yields a finite ratio.
   */
  private static final double FAILED_OFFSET = 10;

  /** The results of the balancer and of round robin in one situation. */
  record Match(Situation situation, CallResults own, CallResults roundRobin) {
    double failureRatio() {
      return (own.failed() + FAILED_OFFSET) / (roundRobin.failed() + FAILED_OFFSET);
    }

    double p99Ratio() {
      return own.p99() / roundRobin.p99();
    }

    boolean isLost() {
      return own.failsMoreThan(roundRobin) || own.isSlowerThan(roundRobin);
    }
  }

  /** Runs the situations and returns one standing per contender, in declaration order. */
  static List<Standing> ofAll(List<Situation> situations) {
    List<CallResults> roundRobin =
        situations.stream().map(it -> CallSimulation.run(it, Contender.ROUND_ROBIN)).toList();
    List<Standing> standings = new ArrayList<>();
    for (Contender contender : Contender.values()) {
      List<Match> matches = new ArrayList<>();
      for (int i = 0; i < situations.size(); i++) {
        CallResults own =
            contender == Contender.ROUND_ROBIN
                ? roundRobin.get(i)
                : CallSimulation.run(situations.get(i), contender);
        matches.add(new Match(situations.get(i), own, roundRobin.get(i)));
      }
      standings.add(new Standing(contender, matches));
    }
    return standings;
  }

  double meanFailedShare() {
    return matches.stream().mapToDouble(match -> match.own.failedShare()).average().orElseThrow();
  }

  double geometricMean(ToDoubleFunction<Match> ratio) {
    return Math.exp(matches.stream().mapToDouble(ratio).map(Math::log).average().orElseThrow());
  }
}
