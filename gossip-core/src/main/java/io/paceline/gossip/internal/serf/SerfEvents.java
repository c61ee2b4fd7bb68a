package io.paceline.gossip.internal.serf;

import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.QueryProgress;
import io.paceline.gossip.cluster.UserEvent;

/**
 * Receives the Serf layer's events, in order. Methods are called on the engine thread in the middle
 * of a state transition, so implementations must only record the event and must not call back into
 * the Serf layer.
 */
public interface SerfEvents {
  void membership(MembershipEvent event);

  void userEvent(UserEvent event);

  /** Delivers a query to the application, which may call {@link SerfProtocol#respond}. */
  void query(ReceivedQuery query);

  /** Reports progress on the outgoing query identified by {@code token}. */
  void queryProgress(long token, QueryProgress progress);

  /** Called when the leave broadcasts have finished or timed out. */
  void leaveFinished();
}
