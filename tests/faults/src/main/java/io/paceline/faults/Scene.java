package io.paceline.faults;

import static java.util.stream.Collectors.joining;

import io.paceline.faults.Plan.Strike;
import io.paceline.faults.testbed.Applications;
import io.paceline.faults.testbed.Background;
import io.paceline.faults.testbed.GossipPool;
import io.paceline.faults.testbed.Machine;
import io.paceline.faults.testbed.MemberHost;
import io.paceline.faults.testbed.Testbed;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** The context of a fault's script: the targeted members and a source of randomness. */
final class Scene {
  private static final Duration PACE = Duration.ofMillis(100);

  private final Testbed testbed;
  private final Strike strike;
  private final Background run;
  private final SplittableRandom random;
  private Duration extension;

  Scene(Testbed testbed, Strike strike, Background run) {
    this.testbed = testbed;
    this.strike = strike;
    this.run = run;
    this.random = new SplittableRandom(strike.seed());
    this.extension = strike.extension();
  }

  /** Returns the names of the targeted members, or the datacenter's name if there are none. */
  String name() {
    return strike.roles().isEmpty()
        ? strike.datacenter()
        : machines().stream().map(Machine::name).collect(joining(" and "));
  }

  Testbed testbed() {
    return testbed;
  }

  GossipPool pool() {
    return testbed.pool(strike.datacenter());
  }

  /** Returns the targeted member, for faults that have a single target. */
  MemberHost member() {
    return pool().member(strike.roles().get(0));
  }

  Machine machine() {
    return member().machine();
  }

  Applications applications() {
    return member().applications();
  }

  List<Machine> machines() {
    return strike.roles().stream().map(role -> pool().member(role).machine()).toList();
  }

  /** Returns a random number between the two limits, inclusive. */
  int between(int min, int max) {
    return random.nextInt(min, max + 1);
  }

  /**
   * Returns a step that sleeps for a random time, or until the run ends. The fault's first sleep
   * also includes any extension assigned by the plan.
   */
  Machine.Step hold(int minSeconds, int maxSeconds) {
    Duration time = Duration.ofMillis(between(minSeconds * 1000, maxSeconds * 1000));
    return () -> {
      run.sleep(time.plus(extension));
      extension = Duration.ZERO;
    };
  }

  /** Pauses between repeated steps. Returns false if the run is ending. */
  boolean pace() {
    return run.sleep(PACE);
  }
}
