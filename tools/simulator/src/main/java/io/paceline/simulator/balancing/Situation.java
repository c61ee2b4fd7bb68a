package io.paceline.simulator.balancing;

import io.paceline.simulator.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * A service, its callers and its faults. All times are in seconds.
 *
 * @param seed determines each call's arrival time, caller and amount of work
 * @param calls the total number of calls across all callers
 * @param rate the total number of calls per second. Calls arrive at random, whether or not earlier
 *     ones have completed
 * @param work the call duration distribution
 * @param meanWork the mean call duration on a healthy instance with a free worker
 * @param workers the number of calls that an instance can process concurrently
 * @param maxWait the longest that a call may wait for a worker without being rejected with 503;
 *     infinite for an instance that never sheds load
 * @param timeout how long a caller waits for a response
 * @param notFoundShare the fraction of calls that legitimately return 404 on any instance
 * @param errorShare the fraction of calls that fail with 500 on any instance
 * @param faults the faults, one per instance
 */
record Situation(
    long seed,
    int callers,
    int calls,
    double rate,
    Work work,
    double meanWork,
    int workers,
    double maxWait,
    double timeout,
    double notFoundShare,
    double errorShare,
    List<InstanceFault> faults) {

  /** The number of requests in a random situation, which bounds the cost of simulating it. */
  static final int CALLS = 30_000;

  /** Caps concurrency so that a run lasts at least 30 times as long as a request. */
  private static final double MAX_OUTSTANDING = CALLS / 30.0;

  /** Request duration distributions, each normalized to a mean of 1. */
  enum Work {
    /** Uniform between 0.5 and 1.5. */
    STEADY,
    EXPONENTIAL,
    /** Log-normal; one call in a hundred takes ten times as long as the median. */
    LONG_TAIL,
    /** One call in twenty takes fifty times as long as the others. */
    TWO_KINDS;

    double draw(RandomGenerator random) {
      double uniform = random.nextDouble();
      return switch (this) {
        case STEADY -> 0.5 + uniform;
        case EXPONENTIAL -> -StrictMath.log(1 - uniform);
        case LONG_TAIL -> StrictMath.exp(gaussian(uniform, random.nextDouble()) - 0.5);
        case TWO_KINDS -> (0.5 + uniform) * (random.nextInt(20) == 0 ? 50 : 1) / 3.45;
      };
    }

    /**
     * Generates a normally distributed value with the Box-Muller transform, because the JDK's
     * method may differ between releases.
     */
    private static double gaussian(double first, double second) {
      return Math.sqrt(-2 * StrictMath.log(1 - first)) * StrictMath.cos(2 * Math.PI * second);
    }
  }

  /** Generates a random situation from the seed. */
  static Situation random(long seed) {
    SeededRandom random = new SeededRandom(seed).split();
    int instances = (int) logUniform(random, 2, 201);
    int callers = (int) logUniform(random, 1, 1_001);
    double rate = logUniform(random, 1, 10_000);
    double load = 0.05 + 1.15 * random.nextDouble();

    // The worker count is an integer, so adjust the request duration to reach the target load. With
    // few requests and many instances, the duration hits its cap and the load is lower.
    double longest = Math.min(5, MAX_OUTSTANDING / rate);
    double wanted = logUniform(random, 0.001, longest);
    int workers = (int) Math.max(1, Math.round(rate * wanted / load / instances));
    double meanWork = Math.min(longest, load * instances * workers / rate);

    double[] maxWaits = {0, meanWork * logUniform(random, 1, 10), Double.POSITIVE_INFINITY};
    return new Situation(
        seed,
        callers,
        CALLS,
        rate,
        Work.values()[random.nextInt(Work.values().length)],
        meanWork,
        workers,
        maxWaits[random.nextInt(maxWaits.length)],
        Math.max(0.1, meanWork * logUniform(random, 25, 250)),
        random.nextInt(4) == 0 ? logUniform(random, 0.01, 0.3) : 0,
        random.nextInt(4) == 0 ? logUniform(random, 0.001, 0.05) : 0,
        randomFaults(random, instances, CALLS / rate));
  }

  /** Generates up to three faults. Each affects a random number of instances, usually a few. */
  private static List<InstanceFault> randomFaults(
      RandomGenerator random, int instances, double seconds) {
    List<InstanceFault> faults =
        new ArrayList<>(Collections.nCopies(instances, InstanceFault.NONE));
    int[] counts = {0, 1, 1, 2, 3};
    for (int left = counts[random.nextInt(counts.length)]; left > 0; left--) {
      InstanceFault fault = InstanceFault.random(random, seconds);
      for (int hit = (int) logUniform(random, 1, instances); hit > 0; hit--) {
        faults.set(random.nextInt(instances), fault);
      }
    }
    return List.copyOf(faults);
  }

  static double logUniform(RandomGenerator random, double min, double max) {
    return min * StrictMath.pow(max / min, random.nextDouble());
  }

  int instances() {
    return faults.size();
  }

  /** Returns the offered load as a fraction of the total healthy capacity. */
  double load() {
    return rate * meanWork / workers / instances();
  }

  @Override
  public String toString() {
    Map<String, Long> faulty =
        faults.stream()
            .filter(fault -> fault.kind() != InstanceFault.Kind.NONE)
            .collect(
                Collectors.groupingBy(
                    fault -> String.format(Locale.ROOT, "%s %.3g", fault.kind(), fault.severity()),
                    TreeMap::new,
                    Collectors.counting()));
    return String.format(
        Locale.ROOT,
        "seed %d: %d instances of %d workers, %d callers, %.0f calls/s, %s %.0f ms, load %.0f %%,"
            + " wait %.0f ms, 404 %.0f %%, 500 %.1f %%, %s",
        seed,
        instances(),
        workers,
        callers,
        rate,
        work,
        meanWork * 1_000,
        load() * 100,
        maxWait * 1_000,
        notFoundShare * 100,
        errorShare * 100,
        faulty);
  }
}
