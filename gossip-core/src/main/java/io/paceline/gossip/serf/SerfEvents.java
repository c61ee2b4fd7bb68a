package io.paceline.gossip.serf;

import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.QueryProgress;
import io.paceline.gossip.cluster.UserEvent;

/**
 * Receives the Serf layer's events, in order. The methods are called on the engine's thread in the
 * middle of a transition, so an implementation must record the event and return without calling
 * back.
 */
public interface SerfEvents {
  void membership(MembershipEvent event);

  void userEvent(UserEvent event);

  /** Delivers a query to the application, which may call {@link SerfProtocol#respond}. */
  void query(ReceivedQuery query);

  /** Reports progress of the local query with this token. */
  void queryProgress(long token, QueryProgress progress);

  /** Called when the leave broadcasts have finished or timed out. */
  void leaveFinished();
}
