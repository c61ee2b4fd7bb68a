package io.paceline.simulator;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A SplitMix64 generator (Steele, Lea, Flood, OOPSLA 2014) that produces the same sequence on every
 * JVM and Java release. Not cryptographically secure or thread-safe.
 *
 * <p>The JDK specifies the output of {@code nextLong} but not how bounded integers and doubles are
 * derived from it. This class implements those methods itself so that old seeds stay reproducible.
 */
public final class SeededRandom implements RandomGenerator {
  private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;
  private static final int QUANTILES = 4096;

  /**
   * Exponential quantiles in steps of 1/4096. They are computed with StrictMath, because the last
   * bit of Math.log can vary between JVMs.
   */
  private static final double[] EXPONENTIAL = exponentialQuantiles();

  private long state;

  public SeededRandom(long seed) {
    this.state = seed;
  }

  /** Returns an independent generator for another part of the simulation. */
  public SeededRandom split() {
    return new SeededRandom(mix(nextLong()));
  }

  @Override
  public long nextLong() {
    state += GOLDEN_GAMMA;
    return mix(state);
  }

  @Override
  public int nextInt() {
    return (int) (nextLong() >>> 32);
  }

  @Override
  public int nextInt(int bound) {
    return nextInt(0, bound);
  }

  @Override
  public int nextInt(int origin, int bound) {
    return (int) nextLong(origin, bound);
  }

  @Override
  public long nextLong(long bound) {
    return nextLong(0, bound);
  }

  @Override
  public long nextLong(long origin, long bound) {
    if (origin >= bound) {
      throw new IllegalArgumentException("origin (" + origin + ") must be < bound (" + bound + ")");
    }
    // The modulo bias is below 2^-30 for every range that the simulator uses.
    return origin + (nextLong() >>> 1) % (bound - origin);
  }

  @Override
  public double nextDouble() {
    return (nextLong() >>> 11) * 0x1.0p-53;
  }

  @Override
  public boolean nextBoolean() {
    return nextLong() < 0;
  }

  /** Returns a random element of a list that is not empty. */
  public <T> T pick(List<T> from) {
    return from.get(nextInt(from.size()));
  }

  /**
   * Returns true with the given probability. Doesn't advance the generator if the probability is 0.
   */
  boolean happens(double probability) {
    return probability > 0 && nextDouble() < probability;
  }

  /** Returns an exponentially distributed value, capped at about 9 times the mean. */
  long exponential(long mean) {
    return (long) (mean * EXPONENTIAL[(int) (nextLong() >>> 52)]);
  }

  /** Returns a well-mixed 64-bit hash of the value. */
  public static long mix(long value) {
    long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  private static double[] exponentialQuantiles() {
    double[] quantiles = new double[QUANTILES];
    for (int i = 0; i < QUANTILES; i++) {
      quantiles[i] = -StrictMath.log(1 - (i + 0.5) / QUANTILES);
    }
    return quantiles;
  }
}
