package io.paceline.consul;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A manually advanced clock. It starts just before nanoTime overflows, to verify that wraparound is
 * handled.
 */
public final class ManualClock implements LongSupplier {
  public static final long START = Long.MAX_VALUE - Duration.ofMinutes(5).toNanos();
  private long now = START;

  @Override
  public long getAsLong() {
    return now;
  }

  public void advance(Duration time) {
    now += time.toNanos();
  }

  public void to(long nanos) {
    now = nanos;
  }

  public Duration elapsed() {
    return Duration.ofNanos(now - START);
  }
}
