package io.paceline.faults.testbed;

import io.paceline.faults.history.Notice;
import java.io.IOException;

/**
 * A mechanism for registering service instances. Every call is safe to retry. A call that throws
 * may or may not have taken effect.
 */
interface Registrar {
  void register(Deployment deployment) throws IOException;

  void deregister(Deployment deployment) throws IOException;

  /** Sends a heartbeat to the instance's TTL check. */
  default void heartbeat(Deployment deployment) throws IOException {
    throw new UnsupportedOperationException("no TTL checks");
  }

  /** Marks the instance as draining until it is re-registered. */
  default void drain(Deployment deployment) throws IOException {
    throw new UnsupportedOperationException("no drains");
  }

  /**
   * Returns how long the owning member may keep listing the instance after {@link #deregister}
   * returns.
   */
  default Notice notice() {
    return Notice.AT_ONCE;
  }
}
