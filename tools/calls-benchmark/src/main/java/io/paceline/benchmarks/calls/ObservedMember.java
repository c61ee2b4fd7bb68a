package io.paceline.benchmarks.calls;

import io.paceline.testing.ChildProcess;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A process in a crash trial.
 *
 * @param port identifies the process in the views
 * @param views one reader per API, each returning the ports that are currently visible
 */
record ObservedMember(ChildProcess process, int port, List<Callable<Set<Integer>>> views) {
  /** The ports in the last line of the form {@code view PORT PORT} that a process has printed. */
  static final class PrintedView implements Predicate<String>, Callable<Set<Integer>> {
    private volatile Set<Integer> ports = Set.of();

    @Override
    public boolean test(String line) {
      if (!line.startsWith("view ")) {
        return false;
      }
      ports =
          Arrays.stream(line.split(" "))
              .filter(word -> word.matches("\\d+"))
              .map(Integer::valueOf)
              .collect(Collectors.toSet());
      return true;
    }

    @Override
    public Set<Integer> call() {
      return ports;
    }
  }
}
