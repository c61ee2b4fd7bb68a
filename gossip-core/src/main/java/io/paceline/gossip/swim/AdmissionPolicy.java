package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message.Alive;

/**
 * Decides which processes may be members. The policy is called on the engine's thread before a
 * transition changes anything, so it must be fast and free of side effects.
 */
public interface AdmissionPolicy {
  /**
   * Returns whether only messages encrypted with a key of the cluster are accepted. If not, new
   * names are pinged at a limited rate; see {@link UnverifiedMembers}.
   */
  boolean isAuthenticated();

  /** Returns whether to accept an alive message about another member. */
  boolean admits(Alive claim);
}
