package io.paceline.faults.testbed;

import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Recorder;
import io.paceline.testing.ProcessorWait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Detects CPU starvation and records it as a pause. A process is starved if the kernel reports that
 * one of its threads spent most of its time waiting for a CPU. Response times are deliberately
 * ignored; otherwise a real hang in Paceline would be excused as starvation.
 */
record Starvation(Recorder recorder, Background threads) {
  /**
   * The measurement window, which is half the minimum time that it takes to declare a member dead.
   */
  private static final Duration WINDOW = Duration.ofSeconds(2);

  private static final double STARVED_SHARE = 0.75;

  /**
   * Starts a thread that watches one process.
   *
   * @param procFolder returns the process's directory in {@code /proc}, and throws while the
   *     process is down
   */
  void watch(String host, Machine.Io<Path> procFolder) {
    threads.repeat(
        "the processor time of " + host,
        Duration.ZERO,
        () -> {
          long fromMillis = recorder.nowMillis();
          Outage pause = new Outage(fromMillis, fromMillis, host, Outage.Kind.PAUSED);
          while (isStarvedInNextWindow(procFolder)) {
            Outage longer = new Outage(fromMillis, recorder.nowMillis(), host, Outage.Kind.PAUSED);
            recorder.replace(pause, longer);
            pause = longer;
          }
        });
  }

  private boolean isStarvedInNextWindow(Machine.Io<Path> procFolder) {
    try {
      ProcessorWait wait = new ProcessorWait(List.of(procFolder.call()));
      return threads.sleep(WINDOW) && wait.share() > STARVED_SHARE;
      // The process is down, and that outage has already been recorded.
    } catch (IOException down) {
      threads.sleep(WINDOW);
      return false;
    }
  }
}
