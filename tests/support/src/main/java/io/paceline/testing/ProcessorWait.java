package io.paceline.testing;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how long threads in the given processes wait for a CPU, using Linux's {@code schedstat}.
 * The load average would be too coarse for a 15-second trial.
 */
public final class ProcessorWait {
  private final List<Path> processes;
  private final long startNanos = System.nanoTime();
  private final Map<Path, Long> before;

  /**
   * Starts measuring.
   *
   * @param processes the process directories in {@code /proc}
   */
  public ProcessorWait(List<Path> processes) throws IOException {
    this.processes = processes;
    this.before = waitedNanos();
  }

  /** Returns the largest fraction of the elapsed time that any thread spent waiting for a CPU. */
  public double share() throws IOException {
    long worstNanos = 0;
    for (Map.Entry<Path, Long> thread : waitedNanos().entrySet()) {
      worstNanos =
          Math.max(worstNanos, thread.getValue() - before.getOrDefault(thread.getKey(), 0L));
    }
    return (double) worstNanos / (System.nanoTime() - startNanos);
  }

  private Map<Path, Long> waitedNanos() throws IOException {
    Map<Path, Long> waited = new HashMap<>();
    for (Path process : processes) {
      try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
        for (Path thread : threads) {
          waited.put(thread, waitedNanos(thread));
        }
      }
    }
    return waited;
  }

  private static long waitedNanos(Path thread) throws IOException {
    try {
      return Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[1]);
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return 0; // the thread has exited
    }
  }
}
