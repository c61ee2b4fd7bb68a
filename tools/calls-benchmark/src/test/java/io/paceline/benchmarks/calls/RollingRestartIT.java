package io.paceline.benchmarks.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.RealProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts one process of each kind while four clients send requests. */
@Extended
@Tag("benchmarks")
class RollingRestartIT {
  @Test
  void no_call_fails_while_a_process_of_each_kind_is_restarted() throws Exception {
    Path jar = Path.of("../../sidecar/target/paceline.jar");
    Path haproxy = RealProgram.HAPROXY.path();
    Path logs = Files.createTempDirectory(Path.of("target"), "rolling-restart-");

    try (ProcessGroup group = new ProcessGroup(logs)) {
      RollingRestart rolling = RollingRestart.start(group, jar, haproxy, 50);
      RollingRestart.Result result = rolling.run(rolling.round() / 2);

      assertThat(result.failures().size())
          .as("failed calls; the logs are in %s%n%s", logs, CallLog.summarize(result.calls()))
          .isZero();
      assertThat(result.calls().stream().map(call -> call.result().client()).distinct())
          .containsExactlyInAnyOrder("Spring", "JDK", "gRPC", "HAProxy");
    }
  }
}
