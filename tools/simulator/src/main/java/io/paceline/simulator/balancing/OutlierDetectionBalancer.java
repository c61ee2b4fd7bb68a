package io.paceline.simulator.balancing;

import java.util.Arrays;
import java.util.BitSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Round robin with Envoy's outlier detection, using Envoy's defaults. An instance is ejected after
 * five consecutive 5xx responses, timeouts or connect failures, or if its success rate is far below
 * average. At most 10% of the instances are ejected, but ejecting one is always allowed ({@code
 * always_eject_one_host}).
 */
final class OutlierDetectionBalancer extends ReferenceBalancer {
  private static final int CONSECUTIVE_5XX = 5;
  private static final double INTERVAL = 10;
  private static final double BASE_EJECTION_TIME = 30;
  private static final double MAX_EJECTION_TIME = 300;
  private static final int MAX_EJECTION_PERCENT = 10;
  private static final int SUCCESS_RATE_MINIMUM_HOSTS = 5;
  private static final int SUCCESS_RATE_REQUEST_VOLUME = 100;
  private static final double SUCCESS_RATE_STDEV_FACTOR = 1.9;

  private final BitSet ejected = new BitSet();
  private final double[] ejectedUntil;
  private final int[] multiplier;
  private final int[] errorsInARow;
  private final int[] calls;
  private final int[] successes;
  private double nextSweep;

  OutlierDetectionBalancer(int instances, RandomGenerator random) {
    super(instances, random);
    ejectedUntil = new double[instances];
    multiplier = new int[instances];
    errorsInARow = new int[instances];
    calls = new int[instances];
    successes = new int[instances];
    nextSweep = random.nextDouble() * INTERVAL;
  }

  @Override
  int choose(BitSet tried, double now) {
    sweepUntil(now);
    for (int i = 0; ; i++) {
      int instance = nextInTurn();
      boolean isLastResort = i >= outstanding.length;
      if (!tried.get(instance) && (isLastResort || !ejected.get(instance))) {
        return instance;
      }
    }
  }

  @Override
  void observe(int instance, int status, double duration, double now) {
    sweepUntil(now);
    calls[instance]++;
    if (status > 0 && status < 500) {
      successes[instance]++;
      errorsInARow[instance] = 0;
    } else if (++errorsInARow[instance] == CONSECUTIVE_5XX) {
      errorsInARow[instance] = 0;
      eject(instance, now);
    }
  }

  private void eject(int instance, double now) {
    int allowed = Math.max(1, outstanding.length * MAX_EJECTION_PERCENT / 100);
    if (!ejected.get(instance) && ejected.cardinality() < allowed) {
      ejected.set(instance);
      multiplier[instance]++;
      ejectedUntil[instance] =
          now + Math.min(BASE_EJECTION_TIME * multiplier[instance], MAX_EJECTION_TIME);
    }
  }

  private void sweepUntil(double now) {
    for (; nextSweep <= now; nextSweep += INTERVAL) {
      for (int i = 0; i < outstanding.length; i++) {
        if (!ejected.get(i)) {
          multiplier[i] = Math.max(0, multiplier[i] - 1);
        } else if (ejectedUntil[i] <= nextSweep) {
          ejected.clear(i);
        }
      }
      ejectBySuccessRate(nextSweep);
      Arrays.fill(calls, 0);
      Arrays.fill(successes, 0);
    }
  }

  private void ejectBySuccessRate(double now) {
    int[] judged =
        IntStream.range(0, calls.length)
            .filter(i -> calls[i] >= SUCCESS_RATE_REQUEST_VOLUME && !ejected.get(i))
            .toArray();
    if (judged.length < SUCCESS_RATE_MINIMUM_HOSTS) {
      return;
    }
    double[] rates =
        Arrays.stream(judged).mapToDouble(i -> successes[i] / (double) calls[i]).toArray();
    double mean = Arrays.stream(rates).sum() / rates.length;
    double variance = Arrays.stream(rates).map(r -> (r - mean) * (r - mean)).sum() / rates.length;
    for (int i = 0; i < judged.length; i++) {
      if (rates[i] < mean - SUCCESS_RATE_STDEV_FACTOR * Math.sqrt(variance)) {
        eject(judged[i], now);
      }
    }
  }
}
