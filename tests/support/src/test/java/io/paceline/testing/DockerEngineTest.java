package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

@Interop
class DockerEngineTest {
  @Test
  void a_program_of_this_machine_runs_in_a_container() throws IOException, InterruptedException {
    try (GenericContainer<?> serf =
        new GenericContainer<>(DockerEngine.imageOf(RealProgram.SERF))
            .withCommand("agent", "-node=inside")
            .waitingFor(Wait.forLogMessage(".*Log data will now stream.*", 1))) {
      serf.start();
      assertThat(serf.execInContainer("/program", "members").getStdout())
          .startsWith("inside")
          .contains("alive");
    }
  }
}
