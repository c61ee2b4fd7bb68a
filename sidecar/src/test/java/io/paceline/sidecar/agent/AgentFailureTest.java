package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.EventLoopKiller;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Timeout(300)
@Isolated // finds a thread by its name
class AgentFailureTest {
  @Test
  void an_agent_stops_if_its_http_thread_dies() throws Exception {
    try (Agent agent = Agents.start("a", "")) {
      EventLoopKiller.kill("paceline-http");

      agent.awaitLeft();
      assertThat(agent.failure().orElseThrow()).contains("paceline-http", "has ended");
      assertThat(agent.nameConflictWinner()).isEmpty();
    }
  }
}
