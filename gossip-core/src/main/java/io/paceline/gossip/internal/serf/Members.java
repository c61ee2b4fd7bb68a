package io.paceline.gossip.internal.serf;

import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.common.internal.collect.SortedTree;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.Member.VersionRange;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import java.util.Comparator;
import java.util.LinkedHashMap;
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
    return SortedTree.<Member, Difference<Member>>differences(
        before, after, Comparator.comparing(Member::name), Members::isUnchanged, Difference::new);
  }

  /** Compares all properties, whereas {@link Member#equals} compares only the name. */
  static boolean isUnchanged(Member before, Member after) {
    return before.equals(after)
        && before.address().equals(after.address())
        && before.tags().equals(after.tags())
        && before.status() == after.status()
        && before.suspect() == after.suspect()
        && before.crashed() == after.crashed()
        && before.protocolVersions().equals(after.protocolVersions())
        && before.delegateVersions().equals(after.delegateVersions())
        && before.incarnation() == after.incarnation();
  }

  /**
   * Returns whether an application can use a member. A crashed member is excluded at the same
   * moment as its service instances, without waiting for it to be declared dead.
   */
  public static boolean isCurrent(Member member) {
    return member.status().isUp() && !member.crashed();
  }

  /**
   * Returns a member as applications see it: without reserved tags, and failed if it has crashed.
   */
  public static Member forApplication(Member member) {
    Map<String, String> tags = new LinkedHashMap<>(member.tags());
    tags.keySet().removeIf(Members::isReservedTag);
    Member.Builder builder = member.toBuilder().tags(tags);
    if (member.status().isUp() && member.crashed()) {
      // The same status that the member will have once it is declared dead.
      builder.status(
          member.status() == MemberStatus.LEAVING ? MemberStatus.LEFT : MemberStatus.FAILED);
    }
    return builder.build();
  }

  /** Returns whether a tag name is reserved for Paceline's own use. */
  public static boolean isReservedTag(String name) {
    return name.equals("pl") || name.startsWith("pl_");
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
