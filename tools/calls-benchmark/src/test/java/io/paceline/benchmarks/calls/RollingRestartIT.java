package io.paceline.benchmarks.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.RealProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Half a round of the benchmark's rolling restart, at a low rate. */
class RollingRestartIT {
  @Test
  void no_call_fails_while_a_process_of_each_kind_is_restarted() throws Exception {
    Installation programs = new Installation();
    programs.jar = Path.of("../../sidecar/target/paceline.jar");
    programs.haproxy = RealProgram.HAPROXY.path().toString();
    Path logs = Files.createTempDirectory(Path.of("target"), "rolling-restart-");

    try (ProcessGroup group = new ProcessGroup(logs)) {
      RollingRestart rolling = RollingRestart.start(group, programs, 50);
      RollingRestart.Result result = rolling.run(rolling.round() / 2);

      assertThat(result.failures().size())
          .as("failed calls; the logs are in %s%n%s", logs, CallsReport.details(result.calls()))
          .isZero();
      assertThat(result.calls().stream().map(call -> call.result().client()).distinct())
          .containsExactlyInAnyOrder("Spring", "JDK", "gRPC", "HAProxy");
    }
  }
}
