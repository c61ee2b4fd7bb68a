package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.swim.MemberIndex.Slot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Stores all known members, in any state and including the local member, along with their probe
 * order. The state transition rules are in {@link Membership}. As long as most members are alive,
 * no operation scans the whole table.
 */
final class MemberTable {
  /** One in this many probe targets is chosen round-robin instead of by last contact time. */
  private static final int ROUND_ROBIN_PERIOD = 4;

  /** A round-robin cursor over the ring. */
  private final class Cursor {
    private int position = SlotOrder.END;

    int next() {
      position = ring.after(position);
      return position;
    }

    void beforeRemoval(int slot) {
      position = position == slot ? ring.before(slot) : position;
    }
  }

  private final RandomGenerator random;

  private MemberIndex index = MemberIndex.EMPTY;
  private @Nullable SwimMember[] bySlot = new SwimMember[0];
  private final Deque<Integer> freeSlots = new ArrayDeque<>();

  /** The members in random order, used for round-robin selection. */
  private final SlotOrder ring = new SlotOrder();

  private final Cursor gossipCursor = new Cursor();
  private final Cursor probeCursor = new Cursor();

  /**
   * The members ordered by last contact, least recent first. Each received ping moves its sender to
   * the end.
   */
  private final SlotOrder contacts = new SlotOrder();

  /** Members that are dead or have left, earliest departure first. */
  private final Map<String, Slot> down = new LinkedHashMap<>();

  /** Snapshots of members taken when they were declared dead. Stale entries are removed lazily. */
  private final List<SwimMember> deaths = new ArrayList<>();

  /**
   * The probe counter. It starts at a random value to stagger the round-robin probes of members
   * that start at the same time.
   */
  private int probeCount;

  private long heapBytes;

  private Consumer<SwimMember> listener = _ -> {};

  MemberTable(RandomGenerator random) {
    this.random = random;
    this.probeCount = random.nextInt(ROUND_ROBIN_PERIOD);
  }

  /** Sets the single listener for {@link #put}. The listener must not change the table. */
  void onPut(Consumer<SwimMember> value) {
    listener = value;
  }

  @Nullable SwimMember get(String name) {
    return memberOf(index.byName.get(name));
  }

  /** Returns all members, in any state, whose names differ from {@code name} only in case. */
  List<SwimMember> caseVariants(String name) {
    return index.caseVariants(name);
  }

  /** Returns whether the named member is known to be alive or suspect. */
  boolean isUp(String name) {
    SwimMember member = get(name);
    return member != null && member.state().isUp();
  }

  /** Returns whether the named member is known to have died or left. */
  boolean isDown(String name) {
    return down.containsKey(name);
  }

  /** Returns the member with the given address, or null if there is none. */
  @Nullable SwimMember at(PeerAddress address) {
    return memberOf(index.byAddress.get(address));
  }

  private static @Nullable SwimMember memberOf(@Nullable Slot slot) {
    return slot == null ? null : slot.member();
  }

  private SwimMember memberIn(int slot) {
    return Objects.requireNonNull(bySlot[slot]);
  }

  /**
   * Returns all members in push/pull format. The list is sorted by name, so that equal tables
   * produce equal lists.
   */
  List<PushPullNode> pushPullNodes() {
    return index.byName.values(slot -> slot.member().pushPullNode());
  }

  /** Returns the number of members in any state, which may exceed the size of the cluster. */
  int size() {
    return index.byName.size();
  }

  /** Returns the heap size of all members, in any state. */
  long heapBytes() {
    return heapBytes;
  }

  /** Returns the number of alive and suspect members. */
  int upCount() {
    return size() - down.size();
  }

  /** Stores a member's new state. A new member gets a random position in each ordering. */
  void put(SwimMember member) {
    Slot old = index.byName.get(member.name());
    Slot slot = new Slot(old == null ? newSlot() : old.number(), member);
    index = index.with(slot, old);
    heapBytes += MemberSize.of(member) - (old == null ? 0 : MemberSize.of(old.member()));
    bySlot[slot.number()] = member;
    if (member.state().isUp()) {
      down.remove(member.name());
    } else if (down.put(member.name(), slot) == null && member.state() == SwimState.DEAD) {
      deaths.add(member);
    }
    listener.accept(member);
  }

  /**
   * Restores an alive member's entry in the address index, which a forged member may have
   * overwritten.
   */
  void reclaimAddress(String name, PeerAddress address) {
    SwimMember member = get(name);
    if (member != null && member.state() == SwimState.ALIVE && member.address().equals(address)) {
      put(member);
    }
  }

  /** Updates a member's incarnation if the given value is higher. */
  void raiseIncarnation(SwimMember known, long incarnation) {
    if (incarnation > known.incarnation()) {
      put(known.withState(known.state(), incarnation, known.stateSinceNanos()));
    }
  }

  private int newSlot() {
    int slot = freeSlots.isEmpty() ? size() : freeSlots.pop();
    if (slot == bySlot.length) {
      grow(slot);
    }
    ring.insertBefore(randomPosition(), slot);
    contacts.insertBefore(randomPosition(), slot);
    return slot;
  }

  private void grow(int slots) {
    int capacity = slots + slots / 8 + 8;
    bySlot = Arrays.copyOf(bySlot, capacity);
    ring.grow(capacity);
    contacts.grow(capacity);
  }

  private int randomPosition() {
    int drawn = random.nextInt(size() + 1);
    return drawn == size() ? SlotOrder.END : index.byName.values().get(drawn).number();
  }

  /**
   * Returns the next member to probe, or null if no member matches the filter. The selected member
   * moves to the back of the contact order. So do skipped members; otherwise every probe would have
   * to skip past all the dead members again.
   *
   * <p>The target is usually the member that has been silent the longest. One in {@value
   * #ROUND_ROBIN_PERIOD} probes uses round robin instead, because a member that pings often might
   * otherwise never be probed. In a three-member cluster, for example, each member could be pinged
   * by one peer and probe the other indefinitely, never measuring its round-trip time to the first.
   */
  @Nullable SwimMember nextToProbe(Predicate<SwimMember> filter) {
    boolean roundRobin = ++probeCount % ROUND_ROBIN_PERIOD == 0;
    for (int checked = 0; checked < size(); checked++) {
      int slot = roundRobin ? probeCursor.next() : contacts.first();
      contacts.moveToEnd(slot);
      if (filter.test(memberIn(slot))) {
        return memberIn(slot);
      }
    }
    return null;
  }

  /**
   * Marks the member at the given address as recently contacted. Returns that member, or null if
   * there is none.
   */
  @Nullable SwimMember recordContact(PeerAddress address) {
    Slot slot = index.byAddress.get(address);
    if (slot != null) {
      contacts.moveToEnd(slot.number());
    }
    return memberOf(slot);
  }

  /** Removes and returns the members that died or left before the given time. */
  List<SwimMember> purge(long downSinceNanos) {
    List<SwimMember> purged = new ArrayList<>();
    for (Slot slot : List.copyOf(down.values())) {
      if (slot.member().stateSinceNanos() - downSinceNanos < 0) {
        purged.add(remove(slot));
      }
    }
    return purged;
  }

  /**
   * Removes and returns the member that has been down the longest, or returns null if no member is
   * down.
   */
  @Nullable SwimMember purgeLongestDown() {
    return down.isEmpty() ? null : remove(down.values().iterator().next());
  }

  private SwimMember remove(Slot slot) {
    int number = slot.number();
    index = index.without(slot);
    heapBytes -= MemberSize.of(slot.member());
    down.remove(slot.member().name());
    gossipCursor.beforeRemoval(number);
    probeCursor.beforeRemoval(number);
    ring.remove(number);
    contacts.remove(number);
    bySlot[number] = null;
    freeSlots.push(number);
    return slot.member();
  }

  /**
   * Returns up to {@code count} matching members in round-robin order. Round robin is used because
   * a broadcast is sent only a few times, and random selection would reach some members twice while
   * missing others.
   */
  List<SwimMember> nextGossipTargets(int count, Predicate<SwimMember> filter) {
    List<SwimMember> chosen = new ArrayList<>(count);
    for (int checked = 0; checked < size() && chosen.size() < count; checked++) {
      SwimMember member = memberIn(gossipCursor.next());
      if (filter.test(member)) {
        chosen.add(member);
      }
    }
    return chosen;
  }

  /**
   * Moves the gossip cursor to a random member that matches the filter, so that the next broadcast
   * starts its round robin there (rule M19).
   */
  void randomizeGossipCursor(Predicate<SwimMember> filter) {
    for (Slot drawn : index.byName.random(random, 1, slot -> filter.test(slot.member()))) {
      gossipCursor.position = drawn.number();
    }
  }

  /**
   * Returns a random member that was declared dead at or after the given time, or null if there is
   * none.
   *
   * @param sinceNanos the earliest time of death to consider, which must not decrease from call to
   *     call
   */
  @Nullable SwimMember randomDead(long sinceNanos) {
    while (!deaths.isEmpty()) {
      int last = deaths.size() - 1;
      Collections.swap(deaths, random.nextInt(deaths.size()), last);
      SwimMember member = memberOf(down.get(deaths.get(last).name()));
      boolean recent = deaths.get(last).stateSinceNanos() - sinceNanos >= 0;
      if (recent && member != null && member.state() == SwimState.DEAD) {
        return member;
      }
      deaths.remove(last);
    }
    return null;
  }

  /** Returns up to {@code count} distinct random members that match the filter. */
  List<SwimMember> random(int count, Predicate<SwimMember> filter) {
    return random(count, filter, size());
  }

  /**
   * Returns up to {@code count} random members that match the filter, examining at most {@code
   * maxDraws} candidates.
   */
  List<SwimMember> random(int count, Predicate<SwimMember> filter, int maxDraws) {
    return index.byName.random(random, count, slot -> filter.test(slot.member()), maxDraws).stream()
        .map(Slot::member)
        .toList();
  }

  /** Returns whether any member other than the named one is alive or suspect. */
  boolean anyLiveExcept(String name) {
    return upCount() > (isUp(name) ? 1 : 0);
  }

  /** Returns a filter that matches members in the given state, except the local member. */
  static Predicate<SwimMember> othersIn(SwimState state, String localName) {
    return member -> member.state() == state && !member.name().equals(localName);
  }

  /**
   * A doubly linked list of slot numbers, backed by two arrays at a cost of 8 bytes per slot. All
   * operations take constant time. Not thread-safe.
   */
  private static final class SlotOrder {
    /** The sentinel position that follows the last slot and precedes the first. */
    static final int END = -1;

    // Both arrays are indexed by slot number + 1, leaving index 0 for the END sentinel.
    private int[] previous = {END};
    private int[] next = {END};

    /** Grows the arrays to the given capacity. */
    void grow(int capacity) {
      previous = Arrays.copyOf(previous, capacity + 1);
      next = Arrays.copyOf(next, capacity + 1);
    }

    int first() {
      return next[END + 1];
    }

    /** Returns the slot after the given position, wrapping around at the end. */
    int after(int position) {
      return next[position + 1] == END ? first() : next[position + 1];
    }

    /** Returns the position before a slot. */
    int before(int slot) {
      return previous[slot + 1];
    }

    void insertBefore(int position, int slot) {
      link(before(position), slot);
      link(slot, position);
    }

    void moveToEnd(int slot) {
      remove(slot);
      insertBefore(END, slot);
    }

    void remove(int slot) {
      link(before(slot), next[slot + 1]);
    }

    private void link(int earlier, int later) {
      next[earlier + 1] = later;
      previous[later + 1] = earlier;
    }
  }
}
