package io.paceline.simulator.swarm;

/** The faults that a swarm can inject. */
enum Fault {
  /** A process dies; its system refuses connections. */
  CRASH,
  /** A machine vanishes. */
  POWER_LOSS,
  /** A process is paused temporarily. */
  PAUSE,
  /** A process does everything late for a while. */
  LAG,
  /** The network is partitioned into two halves. */
  HALVES,
  /** One node is cut off. */
  ISOLATION,
  /** Two halves that only one node reaches. */
  BRIDGE,
  /** One node can receive but not send, or the reverse. */
  ONE_WAY,
  /** Some links hold packets back and then deliver them at once. */
  CLOG,
  /** Many packets are lost everywhere for a while. */
  LOSS_BURST,
  /** A node leaves gracefully. */
  LEAVE
}
