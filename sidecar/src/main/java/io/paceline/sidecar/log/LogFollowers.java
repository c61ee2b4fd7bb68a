package io.paceline.sidecar.log;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.event.Level;

/**
 * The subscribers to this process's log, each with its own level. The list is process-wide, like
 * slf4j's provider. A follower is called on the logging thread and must neither block nor log.
 * Thread-safe.
 */
public final class LogFollowers {
  private record Follower(Level from, Consumer<LogLine> told) {}

  private static final List<Follower> ALL = new CopyOnWriteArrayList<>();

  private LogFollowers() {}

  /** Subscribes to lines at or above the level. Run the result to unsubscribe. */
  public static Runnable add(Level from, Consumer<LogLine> told) {
    Follower follower = new Follower(from, told);
    ALL.add(follower);
    return () -> ALL.remove(follower);
  }

  static boolean want(Level level) {
    for (Follower follower : ALL) {
      if (StderrLogger.isAtLeast(level, follower.from())) {
        return true;
      }
    }
    return false;
  }

  static void tell(LogLine line) {
    for (Follower follower : ALL) {
      if (StderrLogger.isAtLeast(line.level(), follower.from())) {
        follower.told().accept(line);
      }
    }
  }
}
