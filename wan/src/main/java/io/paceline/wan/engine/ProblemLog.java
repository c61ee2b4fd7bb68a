package io.paceline.wan.engine;

import io.paceline.common.validation.DisplayText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks recent problems. Each problem is logged at most once a minute and stays on the list for a
 * minute after its last occurrence.
 */
final class ProblemLog {
  private static final int PROBLEMS_MAX = 32;
  private static final long PROBLEM_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Problem(long loggedNanos, long seenNanos) {}

  private final EngineClock clock;
  private final WanOutbox out;
  private final Map<String, Problem> problems = new LinkedHashMap<>();
  private long limitsReached;

  ProblemLog(EngineClock clock, WanOutbox out) {
    this.clock = clock;
    this.out = out;
  }

  void report(String text) {
    String line = DisplayText.line(text);
    Problem last = problems.get(line);
    if (last != null && clock.since(last.loggedNanos()) <= PROBLEM_NANOS) {
      problems.put(line, new Problem(last.loggedNanos(), clock.now()));
    } else if (last != null || recent().size() < PROBLEMS_MAX) {
      problems.put(line, new Problem(clock.now(), clock.now()));
      out.warn(line);
    }
  }

  /** Logs and counts an import or export that was blocked by a limit. */
  void reportLimit(String text) {
    limitsReached++;
    report(text);
  }

  long limitsReached() {
    return limitsReached;
  }

  List<String> recent() {
    problems.values().removeIf(problem -> clock.since(problem.seenNanos()) > PROBLEM_NANOS);
    return List.copyOf(problems.keySet());
  }
}
