package io.paceline.simulator.lifeguard;

import static io.paceline.simulator.mutation.Mechanism.BUDDY_SYSTEM;
import static io.paceline.simulator.mutation.Mechanism.LHA_PROBE;
import static io.paceline.simulator.mutation.Mechanism.LHA_SUSPICION;

import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.simulator.mutation.Mechanism;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** One arm of an experiment: a named engine configuration to compare with others. */
record Arm(String name, SwimConfig swim, Set<Mechanism> removed) {
  /**
   * The paper's settings: α = 5, β = 6, K = α - 2 = 3, and S = 8 (probes take up to 9x as long).
   */
  private static final SwimConfig PAPER =
      SwimConfig.lan()
          .withSuspicion(new SwimConfig.Suspicion(5, 6))
          .withProbe(new SwimConfig.Probe(Duration.ofSeconds(1), Duration.ofMillis(500), 3, 9));

  static final Arm SWIM = of("SWIM");
  static final Arm WITH_PROBE = of("+ LHA-Probe", LHA_PROBE);
  static final Arm WITH_SUSPICION = of("+ LHA-Suspicion", LHA_SUSPICION);
  static final Arm WITH_BUDDY = of("+ Buddy System", BUDDY_SYSTEM);
  static final Arm LIFEGUARD = of("Lifeguard", LHA_PROBE, LHA_SUSPICION, BUDDY_SYSTEM);
  static final Arm PACELINE = new Arm("Paceline, paper's timing", PAPER, Set.of());
  static final Arm SHIPPED = new Arm("Paceline as shipped", SwimConfig.lan(), Set.of());

  static final List<Arm> REPRODUCTION =
      List.of(SWIM, WITH_PROBE, WITH_SUSPICION, WITH_BUDDY, LIFEGUARD, PACELINE, SHIPPED);

  /** Configurations that each disable one of Paceline's additions to failure detection. */
  static final List<Arm> ADDITIONS =
      List.of(
          LIFEGUARD,
          PACELINE,
          PACELINE.without("reminders (rule M4)", Mechanism.SUSPICION_REMINDERS),
          PACELINE.without("early probes (rule M4)", Mechanism.EARLY_PROBES),
          PACELINE.without("unknown pingers (rule M8)", Mechanism.UNKNOWN_PINGERS),
          PACELINE.without("join bursts (rule M8)", Mechanism.JOIN_BURSTS),
          PACELINE.without("longest silent first (rule M3)", Mechanism.LONGEST_SILENT_FIRST),
          PACELINE.without("lag awareness (rule M5)", Mechanism.LAG_AWARE_SUSPICION));

  private static Arm of(String name, Mechanism... mechanisms) {
    return new Arm(name, PAPER, Mechanism.allBut(mechanisms));
  }

  Arm without(String what, Mechanism mechanism) {
    Set<Mechanism> more = EnumSet.of(mechanism);
    more.addAll(removed);
    return new Arm("without " + what, swim, more);
  }
}
