package io.paceline.gossip.internal.node;

import static java.util.Objects.requireNonNull;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.MembershipEvent.Kind;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reports changes in the list of {@linkplain Members#isCurrent current} members to one listener. It
 * compares the member in each Serf event with what the listener was last told, so the result is
 * consistent even if Serf events were coalesced. Not thread-safe.
 */
final class MembershipChanges implements Consumer<SerfMemberEvent> {
  private final Consumer<? super MembershipEvent> listener;
  private final Map<String, Member> listed = new HashMap<>();

  MembershipChanges(Consumer<? super MembershipEvent> listener) {
    this.listener = requireNonNull(listener, "listener");
  }

  @Override
  public void accept(SerfMemberEvent event) {
    Member member = Members.forApplication(event.member());
    if (Members.isCurrent(member)) {
      Member before = listed.put(member.name(), member);
      if (before == null) {
        report(Kind.JOINED, member);
      } else if (!before.tags().equals(member.tags())
          || !before.address().equals(member.address())) {
        report(Kind.UPDATED, member);
      }
    } else if (listed.remove(member.name()) != null) {
      report(member.status() == MemberStatus.LEFT ? Kind.LEFT : Kind.FAILED, member);
    }
  }

  private void report(Kind kind, Member member) {
    listener.accept(MembershipEvent.of(kind, member));
  }
}
