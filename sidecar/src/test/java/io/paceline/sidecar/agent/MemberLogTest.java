package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MemberLogTest {
  @Test
  void each_event_is_one_line_with_serfs_event_name() {
    assertThat(MemberLog.line(SerfMemberEvent.Joined.of(member(false))))
        .isEqualTo("member-join: b 127.0.0.1:7946");
    assertThat(MemberLog.line(SerfMemberEvent.Failed.of(member(false))))
        .startsWith("member-failed: b ");
    assertThat(MemberLog.line(SerfMemberEvent.Left.of(member(false))))
        .startsWith("member-leave: b ");
  }

  @Test
  void suspicion_and_its_end_are_distinguished() {
    assertThat(MemberLog.line(SerfMemberEvent.SuspicionChanged.of(member(true))))
        .startsWith("member-suspect: b ");
    assertThat(MemberLog.line(SerfMemberEvent.SuspicionChanged.of(member(false))))
        .startsWith("member-cleared: b ");
  }

  private static Member member(boolean suspect) {
    PeerAddress address = new PeerAddress(InetAddress.getLoopbackAddress(), 7946);
    return Members.of("b", address, Map.of(), MemberStatus.ALIVE, suspect, Versions.SERF, 1);
  }
}
