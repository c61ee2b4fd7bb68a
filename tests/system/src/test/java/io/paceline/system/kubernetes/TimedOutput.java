package io.paceline.system.kubernetes;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Collects the output lines of a running process and timestamps each on arrival. Thread-safe. */
final class TimedOutput implements AutoCloseable {
  record Line(long atMillis, String text) {}

  private final Process process;
  private final List<Line> lines = new CopyOnWriteArrayList<>();

  TimedOutput(Process process) {
    this.process = process;
    Thread reader = new Thread(this::read, "output-of-" + process.pid());
    reader.setDaemon(true);
    reader.start();
  }

  private void read() {
    process
        .inputReader()
        .lines()
        .forEach(text -> lines.add(new Line(System.currentTimeMillis(), text)));
  }

  List<Line> lines() {
    return List.copyOf(lines);
  }

  /**
   * Terminates the process. Unlike {@link Process#destroy}, this leaves the stream open so the
   * reader thread can reach EOF.
   */
  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroy);
    process.toHandle().destroy();
  }
}
