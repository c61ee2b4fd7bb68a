package io.paceline.testing.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.ChildProcess;
import io.paceline.testing.Extended;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A differential test that runs the same workloads through a client library with and without
 * Paceline. It runs in a dedicated JVM and network namespace, so that it can count all threads and
 * connections.
 */
@Timeout(value = 12, unit = TimeUnit.HOURS) // workloads have their own timeouts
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
  void does_no_harm_near_and_far(@TempDir Path directory) throws IOException {
    compare(List.of("near", "far"), directory);
  }

  @Test
  @Extended
  void does_no_harm_in_random_workloads(@TempDir Path directory) throws IOException {
    long first = Long.getLong("paceline.seed", new SplittableRandom().nextInt(1_000_000));
    System.out.println("replay a workload with -Dpaceline.seed=SEED -Dpaceline.rounds=1");
    compare(
        LongStream.range(first, first + Suite.rounds(1, 14)).mapToObj(Long::toString).toList(),
        directory);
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
