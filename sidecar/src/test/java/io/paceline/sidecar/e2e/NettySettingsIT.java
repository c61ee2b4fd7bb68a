package io.paceline.sidecar.e2e;

import static io.paceline.sidecar.e2e.DnsClient.UDP;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Interop;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.RunningAgent;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/** Verifies that the agent still works if an operator reverts its overrides of Netty's settings. */
@Interop // starts slowly, because these settings load Flight Recorder
class NettySettingsIT {
  @TempDir Path directory;

  @Test
  void agent_runs_with_nettys_default_settings() {
    List<String> program =
        PacelineJar.byJava(
            PacelineJar.path(),
            "-Dio.netty.allocator.type=adaptive",
            "-Dio.netty.noPreferDirect=false",
            "-Dio.netty.jfr.enabled=true",
            "-Dio.netty.leakDetection.level=paranoid");
    try (RunningAgent agent = RunningAgent.start(program, directory, "a")) {
      assertThat(agent.cli("register", "--name", "web", "--port", "80").exitCode()).isZero();
      assertThat(UDP.answer(agent, "web.service.consul", Type.SRV)).hasSize(1);
    }
  }
}
