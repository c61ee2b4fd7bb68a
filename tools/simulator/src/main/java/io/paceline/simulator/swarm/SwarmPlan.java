package io.paceline.simulator.swarm;

import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.swim.Tuning;
import io.paceline.simulator.NetworkOptions;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.SimulationOptions.Checks;
import io.paceline.simulator.SimulationOptions.WireMode;
import io.paceline.simulator.swarm.FaultInjector.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The randomly generated plan for one seed. Each option is disabled for many seeds, because a fault
 * that is always present can mask bugs.
 *
 * @param profile the SWIM profile name
 * @param tunings the timings from which each node picks one whenever it starts
 * @param options the simulation settings
 * @param faults the enabled faults
 * @param faultEvery the mean time between faults
 * @param workEvery the mean time between user operations, or zero to disable them
 */
record SwarmPlan(
    String profile,
    List<Tuning> tunings,
    SimulationOptions options,
    List<Fault> faults,
    Duration faultEvery,
    Duration workEvery) {

  static SwarmPlan draw(SeededRandom random) {
    boolean local = random.nextInt(4) == 0;
    boolean faultFree = random.nextInt(8) == 0;
    SimulationOptions options =
        SimulationOptions.lan()
            .withSwim(local ? SwimConfig.local() : SwimConfig.lan())
            .withNetwork(faultFree ? NetworkOptions.calm() : network(random))
            .withWire(wire(random))
            .withChecks(Checks.EVENTS)
            .withClockDriftPpm(random.nextBoolean() ? random.nextInt(10_000) : 0)
            .withDataDirectories(random.nextBoolean());
    List<Fault> faults = faultFree ? List.of() : faults(random);
    Duration faultEvery = Duration.ofMillis(random.nextLong(1_000, 15_000));
    Duration workEvery =
        random.nextInt(4) == 0 ? Duration.ZERO : Duration.ofMillis(random.nextLong(200, 5_000));
    return new SwarmPlan(
        local ? "local" : "lan", tunings(random), options, faults, faultEvery, workEvery);
  }

  /** Half of the clusters keep the defaults. The others share one tuning, or mix up to four. */
  private static List<Tuning> tunings(SeededRandom random) {
    if (random.nextBoolean()) {
      return List.of(Tuning.NONE);
    }
    return Stream.generate(
            () ->
                new Tuning(
                    time(random, Tuning.MIN_PROBE_INTERVAL, Tuning.MAX_PROBE_INTERVAL),
                    time(random, Tuning.MIN_SUSPICION_TIMEOUT, Tuning.MAX_SUSPICION_TIMEOUT)))
        .limit(random.nextInt(1, 5))
        .toList();
  }

  /** Draws the default, a limit, or a time in between with each order of magnitude as likely. */
  private static Optional<Duration> time(SeededRandom random, Duration min, Duration max) {
    return switch (random.nextInt(6)) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(min);
      case 2 -> Optional.of(max);
      default -> {
        double factor = StrictMath.pow((double) max.dividedBy(min), random.nextDouble());
        yield Optional.of(Duration.ofMillis((long) (min.toMillis() * factor)));
      }
    };
  }

  private static NetworkOptions network(SeededRandom random) {
    return new NetworkOptions(
        Duration.ofNanos(random.nextLong(100_000, 15_000_000)),
        Duration.ofNanos(random.nextLong(100_000, 20_000_000)),
        sometimes(random, 0.1),
        sometimes(random, 0.1),
        sometimes(random, 0.2),
        sometimes(random, 0.3));
  }

  private static double sometimes(SeededRandom random, double most) {
    return random.nextBoolean() ? 0 : random.nextDouble() * most;
  }

  private static WireMode wire(SeededRandom random) {
    int draw = random.nextInt(16);
    return draw == 0 ? WireMode.ENCRYPTED_BYTES : draw == 1 ? WireMode.BYTES : WireMode.RECORDS;
  }

  private static List<Fault> faults(SeededRandom random) {
    List<Fault> faults = new ArrayList<>();
    for (Fault fault : Fault.values()) {
      if (random.nextInt(3) == 0) {
        faults.add(fault);
      }
    }
    return faults;
  }

  /** Returns whether the plan has no faults, in which case no member should ever be suspected. */
  boolean isFaultFree() {
    return faults.isEmpty() && options.network().equals(NetworkOptions.calm());
  }

  @Override
  public String toString() {
    NetworkOptions net = options.network();
    return String.format(
        Locale.ROOT,
        "profile %s, tunings %s, %s, delay %.1f+%.1f ms, loss %.3f, duplication %.3f, reorder %.3f,"
            + " stream failure %.3f, clock drift %d ppm, %s data directories, a fault every %.1f s of %s,"
            + " a change every %.1f s",
        profile,
        tunings.stream().map(tuning -> tuning.addedTo(Map.of())).toList(),
        options.wire(),
        net.minDelay().toNanos() / 1e6,
        net.delayMean().toNanos() / 1e6,
        net.loss(),
        net.duplication(),
        net.reorder(),
        net.streamFailure(),
        options.clockDriftPpm(),
        options.dataDirectories() ? "with" : "without",
        faultEvery.toMillis() / 1e3,
        faults,
        workEvery.toMillis() / 1e3);
  }
}
