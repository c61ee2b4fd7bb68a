package io.paceline.gossip.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.host.Cidr;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rules for admitting members (memberlist: {@code CIDRsAllowed}, {@code AliveDelegate}, {@code
 * MergeDelegate}). All three are checked before any state changes. A rejection is counted and has
 * no other effect. The rules are not applied to the local member.
 *
 * <p>The two hooks run on the node's protocol thread: they must be pure, must not block and must
 * not call the node. Their input is a peer's unverified claim, so they give no protection without a
 * key. An exception counts as a rejection.
 *
 * <p>Nodes with different rules see different member lists.
 *
 * @param allow the allowed addresses of members and of the senders of packets and streams; empty
 *     allows all
 * @param accept called for each member that is new, rejoins or changes its metadata
 * @param merge called during a join with the peer's member list, including each last known status.
 *     A rejection on either side cancels the whole push/pull. This prevents accidental merges of
 *     clusters, but gossip may still add individual members, subject to {@code accept}
 */
public record JoinPolicy(
    List<Cidr> allow, Predicate<Member> accept, Predicate<List<Member>> merge) {
  /** Admits every member. */
  public static final JoinPolicy ALL = new JoinPolicy(List.of(), member -> true, members -> true);

  public JoinPolicy {
    allow = List.copyOf(allow);
    requireNonNull(accept, "accept");
    requireNonNull(merge, "merge");
  }

  /** Returns whether an address is in the allow-list, or the list is empty. */
  public boolean allows(InetAddress address) {
    return allow.isEmpty() || allow.stream().anyMatch(block -> block.contains(address));
  }
}
