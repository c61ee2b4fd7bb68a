package io.paceline.gossip.engine;

import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.QueryProgress;
import io.paceline.gossip.cluster.UserEvent;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.serf.ReceivedQuery;
import io.paceline.gossip.serf.SerfEvents;

/** Forwards the Serf layer's events to the node's owner. */
final class Announcer implements SerfEvents {
  private final Outbox out;
  private final EngineCounters tally;

  Announcer(Outbox out, EngineCounters tally) {
    this.out = out;
    this.tally = tally;
  }

  @Override
  public void membership(MembershipEvent event) {
    out.event(new EngineEvent.Membership(event));
  }

  @Override
  public void userEvent(UserEvent event) {
    tally.onUserEvent();
    out.event(new EngineEvent.UserEventReceived(event));
  }

  @Override
  public void query(ReceivedQuery query) {
    tally.onQueryReceived();
    out.event(new EngineEvent.QueryReceived(query));
  }

  @Override
  public void queryProgress(long token, QueryProgress progress) {
    out.event(new EngineEvent.QueryProgressed(token, progress));
  }

  @Override
  public void nameLost(PeerAddress winner) {
    out.event(new EngineEvent.NameLost(winner));
  }

  @Override
  public void leaveFinished() {
    out.event(new EngineEvent.LeaveFinished());
  }
}
