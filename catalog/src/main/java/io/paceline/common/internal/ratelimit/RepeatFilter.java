package io.paceline.common.internal.ratelimit;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides whether a recurring problem is worth a log line. A problem is new when it first occurs,
 * and again only after it has ended: when the caller {@linkplain #clear says so}, or when it has
 * not occurred for ten minutes. A problem that lasts is therefore logged once.
 *
 * <p>The filter tracks a limited number of problems, and rejects further ones until one has ended,
 * so a remote party can fill neither the heap nor the log. The caller supplies the current time.
 * Thread-safe.
 */
public final class RepeatFilter {
  /** How long a problem must be absent to count as ended. */
  public static final Duration QUIET_PERIOD = Duration.ofMinutes(10);

  static final int MAX_PROBLEMS = 32;

  private final Map<Object, Long> lastSeenNanos = new HashMap<>(); // guarded by this

  /** Records an occurrence of the caller's only problem, and returns whether to log it. */
  public boolean isNew(long nowNanos) {
    return isNew("", nowNanos);
  }

  /**
   * Records an occurrence of a problem, and returns whether to log it.
   *
   * @param problem a value that is equal for all occurrences, so it must not include a count or an
   *     ephemeral port. Exceptions are the same problem if they have the same class and origin, as
   *     do their direct causes. An {@link OutOfMemoryError} is always new, because the agent exits
   *     when one is logged
   */
  public synchronized boolean isNew(Object problem, long nowNanos) {
    if (problem instanceof Throwable thrown
        && (thrown instanceof OutOfMemoryError || thrown.getCause() instanceof OutOfMemoryError)) {
      return true;
    }
    Object key = problem instanceof Throwable thrown ? origin(thrown) : problem;
    lastSeenNanos.values().removeIf(seen -> nowNanos - seen >= QUIET_PERIOD.toNanos());
    if (lastSeenNanos.size() >= MAX_PROBLEMS && !lastSeenNanos.containsKey(key)) {
      return false;
    }
    return lastSeenNanos.put(key, nowNanos) == null;
  }

  /** Records that all problems have ended, so that the next one is logged. */
  public synchronized void clear() {
    lastSeenNanos.clear();
  }

  /** Omits the message, which often quotes the input that caused the exception. */
  private static String origin(Throwable thrown) {
    // A wrapper such as CompletionException has the same origin whatever went wrong.
    Throwable cause = thrown.getCause();
    return cause == null ? classAndFrame(thrown) : classAndFrame(thrown) + classAndFrame(cause);
  }

  private static String classAndFrame(Throwable thrown) {
    // Skip the JDK's frames, or every failed requireNonNull would be the same problem.
    return thrown.getClass().getName()
        + Stream.of(thrown.getStackTrace())
            .filter(frame -> !frame.getClassName().matches("(java|jdk)\\..*"))
            .findFirst();
  }
}
