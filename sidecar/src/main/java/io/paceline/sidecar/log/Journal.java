package io.paceline.sidecar.log;

import ch.qos.logback.classic.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Supports logging to the systemd journal through standard error. A line's priority is set with a
 * prefix such as {@code <4>}, which the journal strips (see sd-daemon(3)).
 */
public final class Journal {
  private static final boolean IS_STDERR = isStderr(System.getenv("JOURNAL_STREAM"));

  private Journal() {}

  /** Returns whether standard error goes to the journal. */
  public static boolean isStderr() {
    return IS_STDERR;
  }

  /**
   * Returns whether {@code $JOURNAL_STREAM} refers to this process's standard error. Checking that
   * the variable is set is not enough, because a child process inherits it even if its output is
   * redirected.
   */
  private static boolean isStderr(@Nullable String deviceAndInode) {
    if (deviceAndInode == null) {
      return false;
    }
    try {
      Map<String, Object> file = Files.readAttributes(Path.of("/proc/self/fd/2"), "unix:dev,ino");
      return deviceAndInode.equals(file.get("dev") + ":" + file.get("ino"));
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }

  /** Prefixes the lines with the error priority if standard error goes to the journal. */
  public static String asError(String lines) {
    return withPriority(Level.ERROR, lines);
  }

  static String withPriority(Level level, String lines) {
    return IS_STDERR ? lines.replaceAll("(?m)^", "<" + priority(level) + ">") : lines;
  }

  private static int priority(Level level) {
    return switch (level.toInt()) {
      case Level.ERROR_INT -> 3;
      case Level.WARN_INT -> 4;
      case Level.INFO_INT -> 6;
      default -> 7;
    };
  }
}
