package io.paceline.system.consul;

/** A way to use Consul. */
enum EntryPoint {
  /** An unmodified Consul client and a DNS client, beside a Paceline agent. */
  SIDECAR,
  LIBRARY,
  SPRING,
  /** {@code consul-agentless} alone. */
  MODULE,
  /** The Ecwid client, which gets its token with each call, as from Spring Cloud Consul. */
  ECWID,
  /** The control: the clients of {@link #SIDECAR}, beside a Consul client agent. */
  CONSUL_AGENT;

  boolean gossips() {
    return this == SIDECAR || this == LIBRARY || this == SPRING;
  }

  boolean hasSessions() {
    return hasAgent() || this == ECWID;
  }

  boolean hasAgent() {
    return this == SIDECAR || this == CONSUL_AGENT;
  }
}
