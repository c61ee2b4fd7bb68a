package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Failed;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Joined;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Left;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Reaped;
import io.paceline.gossip.internal.serf.SerfMemberEvent.SuspicionChanged;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Updated;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MembershipChangesTest {
  private static final Member ALIVE =
      Member.builder("b", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)).build();
  private static final Member SUSPECT = ALIVE.toBuilder().suspect(true).build();
  private static final Member CRASHED = SUSPECT.toBuilder().crashed(true).build();
  private static final Member FAILED = ALIVE.toBuilder().status(MemberStatus.FAILED).build();
  private static final Member LEFT = ALIVE.toBuilder().status(MemberStatus.LEFT).build();

  private final List<String> reported = new ArrayList<>();
  private final MembershipChanges changes =
      new MembershipChanges(event -> reported.add(event.kind() + " " + event.member().tags()));

  @Test
  void a_suspicion_is_not_reported() {
    List.of(Joined.of(ALIVE), SuspicionChanged.of(SUSPECT), SuspicionChanged.of(ALIVE))
        .forEach(changes);
    assertThat(reported).containsExactly("JOINED {}");
  }

  @Test
  void a_crash_is_reported_at_once_and_only_once() {
    List.of(Joined.of(ALIVE), SuspicionChanged.of(CRASHED)).forEach(changes);
    assertThat(reported).containsExactly("JOINED {}", "FAILED {}");

    List.of(Failed.of(FAILED), Left.of(LEFT), Reaped.of(LEFT)).forEach(changes);
    assertThat(reported).hasSize(2);
  }

  @Test
  void a_member_that_refutes_a_crash_report_joins_again() {
    List.of(Joined.of(ALIVE), SuspicionChanged.of(CRASHED), SuspicionChanged.of(ALIVE))
        .forEach(changes);
    assertThat(reported).containsExactly("JOINED {}", "FAILED {}", "JOINED {}");
  }

  @Test
  void a_new_listener_is_not_told_of_a_member_that_has_already_crashed() {
    List.of(Joined.of(CRASHED), Failed.of(FAILED)).forEach(changes);
    assertThat(reported).isEmpty();
  }

  @Test
  void a_removal_is_reported_even_if_coalescing_kept_only_the_last_event() {
    List.of(Joined.of(ALIVE), Reaped.of(LEFT)).forEach(changes);
    assertThat(reported).containsExactly("JOINED {}", "LEFT {}");
  }

  @Test
  void only_a_change_in_the_users_tags_is_an_update() {
    changes.accept(Joined.of(ALIVE));
    changes.accept(Updated.of(ALIVE.toBuilder().tags(Map.of("pl_restart", "30")).build()));
    changes.accept(Updated.of(ALIVE.toBuilder().tags(Map.of("pl", "1", "plan", "b")).build()));
    assertThat(reported).containsExactly("JOINED {}", "UPDATED {plan=b}");
  }
}
