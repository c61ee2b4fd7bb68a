package io.paceline.consul.internal.register;

import io.paceline.consul.internal.client.FailoverClient;
import java.time.Duration;

/** How long a process waits for the owner of a node before it takes that owner for dead. */
public final class OwnerTime {
  /**
   * The time to claim the node again after a peer's warning or a newcomer's challenge. A running
   * owner needs up to 2 s, or 4 s if it polls its node.
   */
  public static final long RESPONSE_NANOS = Duration.ofSeconds(5).toNanos();

  private OwnerTime() {}

  /** Returns how long owners may still need to reconnect after an outage (rule A2). */
  public static long recoveryNanos(FailoverClient servers) {
    return servers.monitor().recovery().remainingNanos(servers.nanoTime());
  }
}
