package io.paceline.gossip.swim;

import io.paceline.collect.SortedTree;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.SwimState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of a {@link MemberTable} by name and by address. Immutable, so that the engines of a
 * simulation can start from one copy (ADR 51).
 */
public final class MemberIndex {
  static final MemberIndex EMPTY = new MemberIndex(SortedTree.empty(), SortedTree.empty());

  /** A member and its number in each order of the table, which survives changes of its state. */
  record Slot(int number, SwimMember member) {}

  final SortedTree<String, Slot> byName;
  final SortedTree<PeerAddress, Slot> byAddress;

  private MemberIndex(SortedTree<String, Slot> byName, SortedTree<PeerAddress, Slot> byAddress) {
    this.byName = byName;
    this.byAddress = byAddress;
  }

  /** An index of alive members with different names. */
  public static MemberIndex of(List<SwimMember> members) {
    MemberIndex index = EMPTY;
    for (SwimMember member : members) {
      index = index.with(new Slot(index.byName.size(), member), null);
    }
    return index;
  }

  MemberIndex with(Slot slot, @Nullable Slot replaced) {
    PeerAddress address = slot.member.address();
    SortedTree<PeerAddress, Slot> addresses =
        replaced == null || replaced.member.address().equals(address)
            ? byAddress
            : addressesWithout(replaced);
    // The failure of a member must not take its address from a successor.
    Slot owner = addresses.get(address);
    boolean owns =
        owner == null || owner.number == slot.number || slot.member.state() == SwimState.ALIVE;
    return new MemberIndex(
        byName.with(slot.member.name(), slot), owns ? addresses.with(address, slot) : addresses);
  }

  MemberIndex without(Slot slot) {
    return new MemberIndex(byName.without(slot.member.name()), addressesWithout(slot));
  }

  /** Another member may have taken the address over. */
  private SortedTree<PeerAddress, Slot> addressesWithout(Slot slot) {
    Slot owner = byAddress.get(slot.member.address());
    boolean owns = owner != null && owner.number == slot.number;
    return owns ? byAddress.without(slot.member.address()) : byAddress;
  }
}
