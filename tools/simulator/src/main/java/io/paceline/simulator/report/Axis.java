package io.paceline.simulator.report;

import java.util.Arrays;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** An axis of a {@link LineChart}, for values from 0 up. Its range follows the data. Immutable. */
public final class Axis {
  private static final int LINEAR_STEPS_MAX = 6;

  private final String title;
  private final boolean logarithmic;

  private Axis(String title, boolean logarithmic) {
    this.title = title;
    this.logarithmic = logarithmic;
  }

  /** Starts at 0, with steps of 1, 2 or 5 times a power of ten. */
  public static Axis linear(String title) {
    return new Axis(title, false);
  }

  /** Has a tick for each power of ten. If a value is 0, it gets a tick below the others. */
  public static Axis logarithmic(String title) {
    return new Axis(title, true);
  }

  String title() {
    return title;
  }

  /** At least two ascending ticks that enclose the values. They are drawn at equal distances. */
  double[] ticks(double[] values) {
    double min = Arrays.stream(values).filter(value -> value > 0).min().orElse(1);
    double max = Arrays.stream(values).reduce(min, Math::max);
    if (!logarithmic) {
      double step = roundUp(max / LINEAR_STEPS_MAX);
      int steps = (int) Math.ceil(max / step);
      return IntStream.rangeClosed(0, steps).mapToDouble(i -> i * step).toArray();
    }
    int first = (int) Math.floor(Math.log10(min));
    int last = Math.max(first + 1, (int) Math.ceil(Math.log10(max)));
    return DoubleStream.concat(
            Arrays.stream(values).filter(value -> value == 0).limit(1),
            IntStream.rangeClosed(first, last).mapToDouble(power -> Math.pow(10, power)))
        .toArray();
  }

  /** 0 at the first tick, 1 at the last. */
  double position(double value, double[] ticks) {
    int steps = ticks.length - 1;
    double share = value / ticks[steps];
    return logarithmic && value > 0 ? 1 + Math.log10(share) / steps : share;
  }

  private static double roundUp(double step) {
    double power = Math.pow(10, Math.floor(Math.log10(step)));
    return power * DoubleStream.of(1, 2, 5).filter(f -> f * power >= step).findFirst().orElse(10);
  }
}
