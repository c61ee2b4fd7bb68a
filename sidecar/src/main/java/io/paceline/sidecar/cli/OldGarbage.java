package io.paceline.sidecar.cli;

import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.common.internal.concurrent.OwnedThreads;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Requests a full collection whenever the heap has grown. Java 25's serial collector enlarges the
 * old generation instead of collecting it, until the heap has reached its maximum, and no option
 * changes that. Every connection that outlived a young collection would stay in memory, up to 60%
 * of the host's.
 *
 * <p>A full collection leaves 40% of the old generation free, so collections become rarer as the
 * live data grows. It is also the only time at which the JVM resizes the young generation.
 */
final class OldGarbage {
  /** Less growth is not worth a pause. */
  private static final long TOLERATED_BYTES = 4 << 20;

  private final Runtime runtime = Runtime.getRuntime();
  private long heapBytes = runtime.totalMemory();

  /** Watches the heap for the rest of the process's life. */
  static void collectInBackground() {
    new LoggingScheduler(new OwnedThreads("paceline-heap"))
        .scheduleWithFixedDelay(new OldGarbage()::collectIfHeapGrew, 1, 1, TimeUnit.SECONDS);
  }

  void collectIfHeapGrew() {
    heapBytes = Math.min(heapBytes, runtime.totalMemory());
    if (runtime.totalMemory() > heapBytes + TOLERATED_BYTES) {
      if (isCollectorSerial()) {
        runtime.gc();
      }
      heapBytes = runtime.totalMemory();
    }
  }

  /** Loads the JDK's management classes, so an agent whose heap stays small never calls this. */
  private static boolean isCollectorSerial() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .anyMatch(collector -> collector.getName().equals("MarkSweepCompact"));
  }
}
