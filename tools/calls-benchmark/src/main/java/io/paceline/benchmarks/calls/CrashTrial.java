package io.paceline.benchmarks.calls;

import io.paceline.benchmarks.calls.ObservedMember.PrintedView;
import io.paceline.simulator.report.Samples;
import io.paceline.testing.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/**
 * Measures how long a killed process remains visible to its peers.
 *
 * <p>Three members run throughout. Three victims start together, so that startup never competes
 * with a measurement, and are killed one by one. Then they start again at the same ports. The clock
 * starts before the signal, and stops when every view of every remaining process has been read
 * without the victim. The views are read one after the other, so each time is an upper bound.
 */
final class CrashTrial {
  interface Subject {
    /** Starts the three members that are never killed. */
    List<ObservedMember> startSurvivors() throws Exception;

    /** Starts victims on the given ports. May return before they have joined. */
    List<ObservedMember> startVictims(List<Integer> ports) throws Exception;
  }

  /** The removal time per kill in milliseconds, or infinity if it exceeded {@link #REMOVAL_MAX}. */
  record Removals(int kills, Samples millis) {}

  static final Duration REMOVAL_MAX = Duration.ofSeconds(15);

  /** The time limit for a trial. An unexpectedly slow system gets fewer kills. */
  private static final Duration TRIAL_MAX = Duration.ofMinutes(3);

  private static final int VICTIMS = 3;

  /** Gives new JVMs time to go idle, and failure detectors time to connect to their neighbors. */
  private static final Duration AFTER_START = Duration.ofMillis(500);

  private static final Duration BETWEEN_KILLS = Duration.ofMillis(50);

  private CrashTrial() {}

  static Removals run(Subject subject, int kills) throws Exception {
    long deadline = System.nanoTime() + TRIAL_MAX.toNanos();
    List<ObservedMember> members = new ArrayList<>(subject.startSurvivors());
    awaitAgreement(members);
    List<Integer> ports = IntStream.range(0, VICTIMS).mapToObj(i -> Ports.free()).toList();
    List<Double> millis = new ArrayList<>();
    while (millis.size() < kills && System.nanoTime() - deadline < 0) {
      int count = Math.min(VICTIMS, kills - millis.size());
      List<ObservedMember> victims = subject.startVictims(ports.subList(0, count));
      members.addAll(victims);
      awaitAgreement(members);
      Thread.sleep(AFTER_START.toMillis());
      for (ObservedMember victim : victims) {
        awaitAgreement(members);
        members.remove(victim);
        millis.add(kill(victim, members));
        Thread.sleep(BETWEEN_KILLS.toMillis());
      }
    }
    return new Removals(millis.size(), Samples.of(millis.stream().mapToDouble(each -> each)));
  }

  private static void awaitAgreement(List<ObservedMember> members) throws Exception {
    List<Integer> ports = portsOf(members);
    for (ObservedMember member : members) {
      for (Callable<Set<Integer>> view : member.views()) {
        member.process().await("a view with " + ports, () -> view.call().containsAll(ports));
      }
    }
  }

  private static double kill(ObservedMember victim, List<ObservedMember> others) throws Exception {
    Set<Integer> remaining = Set.copyOf(portsOf(others));
    // The printed views come first, because polling them takes no CPU time from the members.
    List<Callable<Set<Integer>>> views =
        others.stream()
            .flatMap(member -> member.views().stream())
            .sorted(Comparator.comparing(view -> !(view instanceof PrintedView)))
            .toList();
    List<Long> millis = new ArrayList<>();
    long began = System.nanoTime();
    victim.process().kill();
    long ended = millisSince(began);
    for (Callable<Set<Integer>> view : views) {
      while (!showsOnly(view.call(), remaining, victim.port())) {
        if (millisSince(began) > REMOVAL_MAX.toMillis()) {
          return Double.POSITIVE_INFINITY;
        }
        Thread.sleep(1);
      }
      millis.add(millisSince(began));
    }
    double total = (System.nanoTime() - began) / 1e6;
    System.err.println("  ended after " + ended + " ms, out of the views after " + millis);
    return total;
  }

  /** Returns whether the view has dropped the victim but still contains all live instances. */
  private static boolean showsOnly(Set<Integer> view, Set<Integer> living, int victim) {
    return view.containsAll(living) && !view.contains(victim);
  }

  private static long millisSince(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
  }

  private static List<Integer> portsOf(List<ObservedMember> members) {
    return members.stream().map(ObservedMember::port).toList();
  }
}
