package io.paceline.gossip.internal.serf;

import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.Member.VersionRange;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Utilities for creating public {@link Member} objects from engine types and for searching member
 * lists.
 */
public final class Members {
  private Members() {}

  /** Finds a member by binary search in a list that is ordered by name. */
  public static Optional<Member> find(List<Member> members, String name) {
    int low = 0;
    int high = members.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = members.get(middle).name().compareTo(name);
      if (order == 0) {
        return Optional.of(members.get(middle));
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle;
    }
    return Optional.empty();
  }

  /** Returns the differences between two lists that are ordered by name. */
  public static List<Difference<Member>> differences(List<Member> before, List<Member> after) {
    return Difference.between(before, after, Comparator.comparing(Member::name));
  }

  /** Creates a member with the given values. */
  public static Member of(
      String name,
      PeerAddress address,
      Map<String, String> tags,
      MemberStatus status,
      boolean suspect,
      Versions versions,
      long incarnation) {
    Member.Builder member =
        Member.builder(name, address.toSocketAddress())
            .tags(tags)
            .status(status)
            .suspect(suspect)
            .incarnation(incarnation);
    // Skip the default versions, so that most members share the same VersionRange objects.
    if (!versions.equals(Versions.SERF)) {
      member.protocolVersions(
          VersionRange.of(
              versions.protocolMin(), versions.protocolMax(), versions.protocolCurrent()));
      member.delegateVersions(
          VersionRange.of(
              versions.delegateMin(), versions.delegateMax(), versions.delegateCurrent()));
    }
    return member.build();
  }
}
