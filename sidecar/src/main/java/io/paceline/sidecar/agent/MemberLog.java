package io.paceline.sidecar.agent;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.MembershipListener;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.http.changes.History;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one line per member event, using Serf's event names. */
final class MemberLog implements MembershipListener {
  private static final Logger log = LoggerFactory.getLogger(MemberLog.class);

  private final Runnable end;

  /**
   * @param end stops the agent after it has lost a name conflict
   */
  MemberLog(Runnable end) {
    this.end = end;
  }

  @Override
  public void onMembership(MembershipEvent event) {
    log.info(line(event));
  }

  @Override
  public void onNameLost(InetSocketAddress winner) {
    end.run();
  }

  static String line(MembershipEvent event) {
    Member member = event.member();
    return History.word(event) + ": " + member.name() + " " + PeerAddress.of(member.address());
  }
}
