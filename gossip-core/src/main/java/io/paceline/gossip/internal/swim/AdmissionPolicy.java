package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message.Alive;

/**
 * Decides which processes may become members. Called on the engine thread before any state is
 * changed, so implementations must be fast and free of side effects.
 */
public interface AdmissionPolicy {
  /**
   * Returns whether incoming messages must be encrypted with a cluster key. If not, pings to newly
   * announced members are rate-limited; see {@link UnverifiedMembers}.
   */
  boolean isAuthenticated();

  /** Returns whether to accept an alive message about another member. */
  boolean admits(Alive claim);
}
