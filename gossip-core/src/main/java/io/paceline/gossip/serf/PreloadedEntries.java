package io.paceline.gossip.serf;

import io.paceline.common.collect.SortedTree;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.swim.SwimMember;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The Serf layer's entries of a converged cluster, shared by simulated engines. Immutable. */
public final class PreloadedEntries {
  final SortedTree<String, MemberEntry> byName;

  /** Creates the entries of alive members, whose names must differ. */
  public PreloadedEntries(List<SwimMember> members) {
    KnownTags tags = new KnownTags();
    SortedTree<String, MemberEntry> entries = SortedTree.empty();
    for (SwimMember member : members) {
      MemberEntry entry = MemberEntry.of(member, tags.of(member.meta()), MemberStatus.ALIVE, 0);
      entries = entries.with(member.name(), entry);
    }
    byName = entries;
  }

  /** Returns the decoded tags of one of the members. */
  public Map<String, String> tags(String name) {
    return Objects.requireNonNull(byName.get(name), name).tags();
  }
}
