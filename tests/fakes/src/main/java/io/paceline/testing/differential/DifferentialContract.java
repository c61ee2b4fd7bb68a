package io.paceline.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.Randomized;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A differential test that runs the same workloads through a client library with and without
 * Paceline. It runs in a dedicated JVM and network namespace, so that it can count all threads and
 * connections.
 */
public abstract class DifferentialContract {
  private final List<Class<? extends Host>> hosts;

  /**
   * Creates the test for the given host classes, each of which needs a public no-argument
   * constructor.
   */
  protected DifferentialContract(List<Class<? extends Host>> hosts) {
    this.hosts = hosts;
  }

  @Test
  @Interop
  void is_no_worse_than_the_plain_client_at_low_and_high_latency(@TempDir Path directory)
      throws IOException {
    compare(List.of("near", "far"), directory);
  }

  @Randomized(budgetSeconds = 40)
  @Extended
  void is_no_worse_than_the_plain_client_in_random_workloads(long seed, @TempDir Path directory)
      throws IOException {
    compare(List.of(Long.toString(seed)), directory);
  }

  private void compare(List<String> workloads, Path directory) throws IOException {
    List<String> command =
        ChildProcess.java(
            "-Xmx768m",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
            "-Dorg.springframework.boot.logging.LoggingSystem=none",
            "-Djava.util.logging.config.file=/dev/null",
            "-cp",
            System.getProperty("java.class.path"),
            DifferentialMain.class.getName(),
            String.join(",", hosts.stream().map(Class::getName).toList()));
    command.addAll(workloads);
    try (IsolatedHost machine = new IsolatedHost()) {
      DelayedNetwork.install(machine);
      ChildProcess process = machine.start(command, directory.resolve("comparisons.log"));
      boolean ended = process.endsWithin(Duration.ofMinutes(10).multipliedBy(workloads.size()));
      assertThat(ended && process.awaitExit() == 0).withFailMessage(process::output).isTrue();
      System.out.print(process.output());
    }
  }
}
