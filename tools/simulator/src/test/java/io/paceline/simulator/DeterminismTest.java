package io.paceline.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.simulator.cli.SimulatorMain;
import io.paceline.simulator.swarm.Swarm;
import io.paceline.testing.Randomized;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a seed produces the same run in separate JVMs. This is the only test that catches a
 * dependency on {@code Set.of} iteration order or identity hash codes.
 */
class DeterminismTest {
  private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

  @Randomized(firstSeed = 11, budgetSeconds = 10)
  void a_seed_has_the_same_trace_in_two_processes(long seed)
      throws IOException, InterruptedException {
    assertThat(trace(seed)).isEqualTo(trace(seed));
  }

  @Test
  void another_seed_has_another_trace() {
    assertThat(traceHash(1)).isNotEqualTo(traceHash(2));
  }

  private static long traceHash(long seed) {
    return new Swarm(seed, 3, Duration.ofSeconds(20), null).run().traceHash();
  }

  /** Returns the command's full output: options, trace hash, event count and result. */
  private static String trace(long seed) throws IOException, InterruptedException {
    Path out = Files.createTempFile("simulator", ".txt");
    try {
      Process process =
          new ProcessBuilder(
                  JAVA.toString(),
                  "-XX:+UseSerialGC",
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  SimulatorMain.class.getName(),
                  "--seed",
                  Long.toString(seed),
                  "--nodes",
                  "10",
                  "--duration",
                  "60s",
                  "--trace-hash")
              .redirectOutput(out.toFile())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
      String printed = Files.readString(out, StandardCharsets.UTF_8);
      assertThat(printed).contains("trace hash ");
      return printed;
    } finally {
      Files.delete(out);
    }
  }
}
