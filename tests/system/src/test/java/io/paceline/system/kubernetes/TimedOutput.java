package io.paceline.system.kubernetes;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The lines that a running process has printed, each with the time of its arrival. Thread-safe. */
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
   * Unlike {@link Process#destroy}, this leaves the stream open, so that the reader sees its end.
   */
  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroy);
    process.toHandle().destroy();
  }
}
