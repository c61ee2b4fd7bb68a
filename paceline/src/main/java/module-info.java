/**
 * Gossip, DNS, multicast DNS and agentless Consul in one object. Start with {@link
 * io.paceline.Paceline}.
 */
@SuppressWarnings("module") // The agent and the Spring adapter are compiled later.
module io.paceline {
  requires transitive io.paceline.consul;
  requires transitive io.paceline.dns;
  requires transitive io.paceline.gossip;
  requires io.paceline.common;
  requires io.paceline.probes;
  requires io.paceline.wan;
  requires org.slf4j;

  exports io.paceline;

  // Not API.
  exports io.paceline.secrets to
      io.paceline.sidecar;
  exports io.paceline.settings to
      io.paceline.quarkus,
      io.paceline.sidecar,
      io.paceline.spring;
  exports io.paceline.wiring to
      io.paceline.quarkus,
      io.paceline.sidecar,
      io.paceline.spring,
      io.paceline.testkit;
}
