package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.collect.SortedTree;
import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the members of a {@link MemberTable} by name and by address. Immutable, so that simulated
 * engines can share the same initial index.
 */
final class MemberIndex {
  static final MemberIndex EMPTY =
      new MemberIndex(SortedTree.empty(), SortedTree.empty(), SortedTree.empty());

  /**
   * A member and the number that identifies it in the table's orderings. The number is stable
   * across state changes.
   */
  record Slot(int number, SwimMember member) {}

  final SortedTree<String, Slot> byName;
  final SortedTree<PeerAddress, Slot> byAddress;

  /** The names that contain an upper-case letter, keyed by {@link #spellingKey}. */
  private final SortedTree<String, String> spellings;

  private MemberIndex(
      SortedTree<String, Slot> byName,
      SortedTree<PeerAddress, Slot> byAddress,
      SortedTree<String, String> spellings) {
    this.spellings = spellings;
    this.byName = byName;
    this.byAddress = byAddress;
  }

  MemberIndex with(Slot slot, @Nullable Slot replaced) {
    PeerAddress address = slot.member.address();
    SortedTree<PeerAddress, Slot> addresses =
        replaced == null || replaced.member.address().equals(address)
            ? byAddress
            : addressesWithout(replaced);
    // A failed member must not displace a newer member at the same address.
    Slot owner = addresses.get(address);
    boolean owns =
        owner == null || owner.number == slot.number || slot.member.state() == SwimState.ALIVE;
    String name = slot.member.name();
    boolean newSpelling = replaced == null && !name.equals(Names.lowerCase(name));
    return new MemberIndex(
        byName.with(name, slot),
        owns ? addresses.with(address, slot) : addresses,
        newSpelling ? spellings.with(spellingKey(name), name) : spellings);
  }

  MemberIndex without(Slot slot) {
    String name = slot.member.name();
    return new MemberIndex(
        byName.without(name), addressesWithout(slot), spellings.without(spellingKey(name)));
  }

  /** Returns the members whose names differ from this one only in case. */
  List<SwimMember> caseVariants(String name) {
    String lower = Names.lowerCase(name);
    if (spellings.size() == 0 && lower.equals(name)) {
      return List.of();
    }
    return Stream.concat(Stream.of(lower), spellings.range(lower + '\0', lower + '\1').stream())
        .filter(spelling -> !spelling.equals(name))
        .flatMap(spelling -> Stream.ofNullable(byName.get(spelling)))
        .map(Slot::member)
        .toList();
  }

  private static String spellingKey(String name) {
    return Names.lowerCase(name) + '\0' + name;
  }

  /**
   * Returns the address index without this member's address. The address is kept if another member
   * has taken it over.
   */
  private SortedTree<PeerAddress, Slot> addressesWithout(Slot slot) {
    Slot owner = byAddress.get(slot.member.address());
    boolean owns = owner != null && owner.number == slot.number;
    return owns ? byAddress.without(slot.member.address()) : byAddress;
  }
}
