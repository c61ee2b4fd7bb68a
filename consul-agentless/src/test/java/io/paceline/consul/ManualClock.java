package io.paceline.consul;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A clock that the test advances. It starts just before nanoTime overflows, which must be harmless.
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
