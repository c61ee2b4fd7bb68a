package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.sidecar.api.MemberWatch.Trouble;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberWatchTest {
  private Instant now = Instant.EPOCH;
  private final MemberWatch watch = new MemberWatch(List.of("b", "c"), () -> now);

  @Test
  void saved_peers_that_were_not_found_are_named_for_ten_minutes() {
    watch.onEvent(SerfMemberEvent.Joined.of(member("b").build()));
    now = now.plusSeconds(599);
    assertThat(watch.note().orElseThrow()).contains("has not found c again");
    now = now.plusSeconds(1);
    assertThat(watch.note()).isEmpty();
  }

  @Test
  void a_member_keeps_the_time_of_its_state_until_the_state_ends() {
    Member suspect = member("b").suspect(true).build();
    watch.onEvent(SerfMemberEvent.SuspicionChanged.of(suspect));
    now = now.plusSeconds(1);
    watch.onEvent(SerfMemberEvent.SuspicionChanged.of(suspect));
    assertThat(watch.troubles())
        .containsExactly(new Trouble("b", "suspect", "1970-01-01T00:00:00Z"));

    Member failed = member("b").status(MemberStatus.FAILED).build();
    watch.onEvent(SerfMemberEvent.Failed.of(failed));
    assertThat(watch.troubles())
        .containsExactly(new Trouble("b", "failed", "1970-01-01T00:00:01Z"));
    watch.onEvent(SerfMemberEvent.Reaped.of(failed));
    assertThat(watch.troubles()).isEmpty();
  }

  private static Member.Builder member(String name) {
    return Member.builder(name, new InetSocketAddress(InetAddress.getLoopbackAddress(), 7946));
  }
}
