package io.paceline.gossip.internal.node;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.serf.Members;
import java.util.List;
import java.util.function.Predicate;

/** The Serf member list, and the two lists that applications see instead. Immutable. */
record MemberLists(List<Member> all, List<Member> current, List<Member> former) {
  static MemberLists of(List<Member> all) {
    return new MemberLists(
        all, select(all, Members::isCurrent), select(all, Predicate.not(Members::isCurrent)));
  }

  private static List<Member> select(List<Member> all, Predicate<Member> wanted) {
    return all.stream().filter(wanted).map(Members::forApplication).toList();
  }
}
