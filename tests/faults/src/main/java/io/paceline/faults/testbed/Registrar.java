package io.paceline.faults.testbed;

import io.paceline.faults.history.Notice;
import java.io.IOException;

/**
 * One way to publish an instance. Every call is safe to retry. After an exception, it is unknown
 * whether the call took effect.
 */
interface Registrar {
  void register(Deployment deployment) throws IOException;

  void deregister(Deployment deployment) throws IOException;

  /** Sends a heartbeat to the instance's TTL check. */
  default void heartbeat(Deployment deployment) throws IOException {
    throw new UnsupportedOperationException("no TTL checks");
  }

  /** Makes the instance drain until it is registered again. */
  default void drain(Deployment deployment) throws IOException {
    throw new UnsupportedOperationException("no drains");
  }

  /** Returns how long the owner may still show the instance after {@link #deregister} returns. */
  default Notice notice() {
    return Notice.AT_ONCE;
  }
}
