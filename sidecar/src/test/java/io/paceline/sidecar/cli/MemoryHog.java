package io.paceline.sidecar.cli;

import io.paceline.sidecar.log.AgentLog;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** A process that runs out of memory and, like an event loop, catches the error and continues. */
final class MemoryHog {
  private static final List<long[]> HELD = new ArrayList<>();

  private MemoryHog() {}

  public static void main(String[] args) {
    // Log once before filling the heap, as a real agent would. On JDK 25, the first log write
    // allocates memory.
    AgentLog.writeInBackground();
    OutOfMemoryExit.install();
    LoggerFactory.getLogger(MemoryHog.class).info("started");
    AgentLog.flush();
    boolean atOnce = args[0].equals("one large allocation");
    while (true) {
      try {
        HELD.add(new long[atOnce ? 1 << 28 : 1 << 10]);
      } catch (OutOfMemoryError e) {
        if (atOnce) {
          LoggerFactory.getLogger(MemoryHog.class).error("failed", new IllegalStateException(e));
        }
      }
    }
  }
}
