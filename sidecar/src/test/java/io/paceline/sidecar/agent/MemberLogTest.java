package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.serf.Members;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class MemberLogTest {
  @Test
  void each_event_is_one_line_with_serfs_event_name() {
    assertThat(MemberLog.line(MembershipEvent.Joined.of(member(false))))
        .isEqualTo("member-join: b 127.0.0.1:7946");
    assertThat(MemberLog.line(MembershipEvent.Failed.of(member(false))))
        .startsWith("member-failed: b ");
    assertThat(MemberLog.line(MembershipEvent.Left.of(member(false))))
        .startsWith("member-leave: b ");
  }

  @Test
  void suspicion_and_its_end_are_distinguished() {
    assertThat(MemberLog.line(MembershipEvent.SuspicionChanged.of(member(true))))
        .startsWith("member-suspect: b ");
    assertThat(MemberLog.line(MembershipEvent.SuspicionChanged.of(member(false))))
        .startsWith("member-cleared: b ");
  }

  @Test
  void a_node_that_lost_its_name_ends_the_agent() {
    AtomicBoolean ended = new AtomicBoolean();
    PeerAddress winner = new PeerAddress(InetAddress.getLoopbackAddress(), 7946);
    new MemberLog(name -> new CompletableFuture<>(), () -> ended.set(true))
        .onNameLost(winner.toSocketAddress());
    assertThat(ended).isTrue();
  }

  private static Member member(boolean suspect) {
    PeerAddress address = new PeerAddress(InetAddress.getLoopbackAddress(), 7946);
    return Members.of("b", address, Map.of(), MemberStatus.ALIVE, suspect, Versions.SERF, 1);
  }
}
