package io.paceline.testing;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Measures how much memory a piece of code allocates on the calling thread. */
public final class Allocation {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private static final int ATTEMPTS = 5;

  private Allocation() {}

  /**
   * Runs the code and asserts that it allocates at most {@code maxBytes} bytes. Makes several
   * attempts, because class loading and fuzzer instrumentation also allocate.
   *
   * @throws AssertionError if every attempt exceeds the limit
   */
  public static <T extends @Nullable Object> T within(long maxBytes, Callable<T> code)
      throws Exception {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < ATTEMPTS; i++) {
      long before = THREADS.getCurrentThreadAllocatedBytes();
      T result = code.call();
      least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
      if (least <= maxBytes) {
        return result;
      }
    }
    throw new AssertionError("allocated " + least + " bytes, at most " + maxBytes);
  }
}
