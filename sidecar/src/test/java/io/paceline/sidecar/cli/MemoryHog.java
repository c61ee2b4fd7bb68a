package io.paceline.sidecar.cli;

import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** A process that runs out of memory and, like an event loop, catches the error and continues. */
final class MemoryHog {
  private static final List<long[]> HELD = new ArrayList<>();

  private MemoryHog() {}

  public static void main(String[] args) {
    OutOfMemoryExit.install();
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
