package io.paceline.consul.internal.register;

/** Whatever keeps this process from its node. Each kind has another remedy. */
public enum Rival {
  /** Another process with the same name. */
  PROCESS,

  /** A Consul agent with the same name, which the servers still list. */
  CONSUL_AGENT,

  /** A node that a program has registered under this name, and that no process maintains. */
  EXTERNAL_NODE
}
