package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.paceline.sidecar.cli.Agents;
import io.paceline.sidecar.log.CapturedLog;
import java.net.BindException;
import org.junit.jupiter.api.Test;

class AgentStartOrderTest {
  /**
   * Checks the log instead of Consul, because the first write is randomly delayed and wouldn't
   * always arrive.
   */
  @Test
  void only_an_agent_that_has_bound_its_ports_registers_in_consul() throws Exception {
    CapturedLog log = new CapturedLog(Level.DEBUG);
    try (log;
        Agent first = start(0)) {
      assertThatThrownBy(() -> start(first.httpAddress().getPort()))
          .isInstanceOf(BindException.class);
    }

    assertThat(log.messages())
        .filteredOn(message -> message.contains("address of node paceline-a in Consul"))
        .hasSize(1);
  }

  private static Agent start(int httpPort) throws Exception {
    return Agents.start("a", "--consul 127.0.0.1:1 --http 127.0.0.1:" + httpPort);
  }

  @Test
  void agents_that_join_loopback_take_the_next_free_ports() throws Exception {
    // Use a distinct cluster name so that the agents can't join another cluster on this machine.
    String flags = "--cluster ports-test --join 127.0.0.1:1 --node ";
    try (Agent first = Agent.start(Agents.options(flags + "first"));
        Agent second = Agent.start(Agents.options(flags + "second"))) {
      assertThat(second.gossipAddress()).isNotEqualTo(first.gossipAddress());
      assertThat(second.dnsAddress().getPort())
          .isBetween(8600, 8699)
          .isNotEqualTo(first.dnsAddress().getPort());
      assertThat(second.httpAddress().getPort())
          .isBetween(8500, 8599)
          .isNotEqualTo(first.httpAddress().getPort());

      String takenPort = flags + "third --dns " + first.dnsAddress().getPort();
      assertThatThrownBy(() -> Agent.start(Agents.options(takenPort)))
          .isInstanceOf(BindException.class);
    }
  }

  @Test
  void the_default_gossip_port_is_expected_unless_the_agent_joins_loopback_or_sets_a_port() {
    assertThat(Agents.options("--node a").expectsDefaultGossipPort()).isTrue();
    assertThat(Agents.options("--join 192.0.2.1").expectsDefaultGossipPort()).isTrue();
    assertThat(Agents.options("--join localhost").expectsDefaultGossipPort()).isFalse();
    assertThat(Agents.options("--bind 7000").expectsDefaultGossipPort()).isFalse();
  }
}
