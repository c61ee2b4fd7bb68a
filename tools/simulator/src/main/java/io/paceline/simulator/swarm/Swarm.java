package io.paceline.simulator.swarm;

import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.swim.SwimMath;
import io.paceline.gossip.internal.swim.Tuning;
import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import io.paceline.simulator.check.Checkers;
import io.paceline.simulator.check.NoFalseFailures;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed in two phases, like TigerBeetle's VOPR. The safety phase checks invariants under
 * random faults and operations. The liveness phase repairs all faults, and requires the views to
 * converge by a computed deadline and stay converged. Single-use and not thread-safe.
 */
public final class Swarm {
  /** The fraction of the run during which faults are injected. */
  private static final double SAFETY = 0.4;

  private static final Duration STEP = Duration.ofSeconds(1);

  /** The interval at which a node tries to reconnect to lost members. */
  private static final Duration RECONNECT = Duration.ofSeconds(30);

  private static final Duration START_WITHIN = Duration.ofSeconds(2);
  private static final List<String> SEEDS = List.of("n0", "n1", "n2");

  private final long seed;
  private final int nodes;
  private final Duration duration;
  private final @Nullable Consumer<String> trace;

  /**
   * @param duration the virtual run time, extended if convergence takes longer
   * @param trace receives one line per event, or null to disable tracing
   */
  public Swarm(long seed, int nodes, Duration duration, @Nullable Consumer<String> trace) {
    this.seed = seed;
    this.nodes = nodes;
    this.duration = duration;
    this.trace = trace;
  }

  /** Runs the simulation. Invariant violations are returned in the report rather than thrown. */
  public SwarmReport run() {
    SeededRandom random = new SeededRandom(SeededRandom.mix(seed));
    SwarmPlan plan = SwarmPlan.draw(random);
    Simulation simulation = new Simulation(random.nextLong(), plan.options().withTrace(trace));
    Duration agreedAfter = Duration.ZERO;
    Throwable failure = null;
    try {
      agreedAfter = phases(simulation, plan, random);
    } catch (InvariantViolation e) {
      failure = e;
    }
    return new SwarmReport(
        seed,
        "--seed "
            + seed
            + " --nodes "
            + nodes
            + " --duration "
            + duration.toSeconds()
            + "s --trace-hash",
        plan.toString(),
        simulation.now(),
        agreedAfter,
        simulation.events(),
        simulation.traceHash(),
        failure);
  }

  /** Describes the settings and faults for this seed without running it. */
  public String plan() {
    return SwarmPlan.draw(new SeededRandom(SeededRandom.mix(seed))).toString();
  }

  private Duration phases(Simulation simulation, SwarmPlan plan, SeededRandom random) {
    Checkers.all(simulation).forEach(simulation::watch);
    if (plan.isFaultFree()) {
      simulation.watch(new NoFalseFailures(simulation));
    }
    Workload workload = new Workload(simulation, random.split(), plan.workEvery());
    SeededRandom tunings = random.split();
    Consumer<VirtualNode> start =
        node -> {
          node.start(SEEDS, tunings.pick(plan.tunings()));
          workload.reregister(node);
        };
    FaultInjector faults = new FaultInjector(simulation, plan, random.split(), start);
    startNodes(simulation, start, random);
    workload.start();
    faults.start();
    simulation.run(Duration.ofNanos((long) (duration.toNanos() * SAFETY)));
    workload.stop();
    faults.stopAndRepair();
    return agree(simulation, plan, faults);
  }

  private void startNodes(Simulation simulation, Consumer<VirtualNode> start, SeededRandom random) {
    for (int i = 0; i < nodes; i++) {
      VirtualNode node = simulation.addNode("n" + i);
      simulation.schedule(
          Duration.ofNanos(random.nextLong(START_WITHIN.toNanos())),
          () -> {
            if (!node.isUp()) {
              start.accept(node);
            }
          });
    }
  }

  /**
   * Waits for the views to converge within the bound. Only the final convergence counts, because
   * delayed broadcasts can make the views diverge again.
   */
  private Duration agree(Simulation simulation, SwarmPlan plan, FaultInjector faults) {
    Agreement agreement = new Agreement(simulation);
    Duration repairedAt = simulation.now();
    Duration bound = livenessBound(plan, nodes);
    Duration agreedAt = repairedAt;
    boolean agrees = false;
    while (simulation.now().compareTo(duration) < 0 || !agrees) {
      faults.keepSeedUp();
      agrees = agreement.holds();
      if (!agrees) {
        requireWithin(bound, simulation.now().minus(repairedAt), agreement);
        agreedAt = simulation.now().plus(STEP);
      }
      simulation.run(STEP);
    }
    return agreedAt.minus(repairedAt);
  }

  private static void requireWithin(Duration bound, Duration elapsed, Agreement agreement) {
    if (elapsed.compareTo(bound) > 0) {
      throw new InvariantViolation(
          "no agreement within "
              + bound.toSeconds()
              + " s of the repair: "
              + agreement.difference().orElse("the views converged too late"));
    }
  }

  /**
   * Returns the time allowed for convergence after the last repair. This is the sum of the
   * worst-case times for the following steps:
   *
   * <ol>
   *   <li>Streams that are still hung when the network heals time out.
   *   <li>Partitions that declared each other dead reconnect, trying seeds and failed members in
   *       turn (see {@link #RECONNECT}).
   *   <li>A stopped member is probed within two passes over the member list. Each probe interval is
   *       scaled by the local health multiplier, which drops by one per successful probe.
   *   <li>The suspicion reaches its maximum timeout.
   *   <li>Missed broadcasts are recovered by log2 n rounds of push/pull with random members.
   * </ol>
   */
  private static Duration livenessBound(SwarmPlan plan, int nodes) {
    SwimConfig swim = plan.options().swim();
    long interval = longest(plan, tuning -> tuning.probeIntervalNanos(swim));
    long health = swim.probe().maxHealthMultiplier();
    long turns = interval * (2L * nodes + health * (health + 1) / 2);
    long suspicion =
        longest(plan, tuning -> tuning.minSuspicionNanos(swim, nodes))
            * swim.suspicion().maxTimeoutMultiplier();
    long rounds = 64L - Long.numberOfLeadingZeros(nodes);
    long pushPulls =
        rounds * SwimMath.pushPullIntervalNanos(swim.pushPull().interval().toNanos(), nodes);
    long streams = 2 * swim.pushPull().streamTimeout().toNanos();
    return Duration.ofNanos(streams + turns + suspicion + pushPulls)
        .plus(RECONNECT.multipliedBy(2));
  }

  private static long longest(SwarmPlan plan, ToLongFunction<Tuning> nanos) {
    return plan.tunings().stream().mapToLong(nanos).max().orElseThrow();
  }
}
