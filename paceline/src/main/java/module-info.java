/**
 * Gossip, DNS, multicast DNS and agentless Consul in one object. Start with {@link
 * io.paceline.Paceline}.
 */
// The agent is compiled later. AutoValue has no module descriptor.
@SuppressWarnings({"module", "requires-automatic"})
module io.paceline {
  requires static auto.value.annotations;
  requires static java.compiler; // for @Generated
  requires transitive io.paceline.consul;
  requires transitive io.paceline.dns;
  requires transitive io.paceline.gossip;
  requires io.paceline.probes;
  requires com.google.gson;
  requires org.slf4j;

  exports io.paceline;

  // Not API.
  exports io.paceline.secrets to
      io.paceline.sidecar;
  exports io.paceline.seeds to
      io.paceline.sidecar;
  exports io.paceline.wiring to
      io.paceline.sidecar;
}
