package io.paceline.gossip.internal.serf;

import io.paceline.common.internal.collect.SortedTree;
import io.paceline.common.internal.memory.HeapAccount;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.MemberSize;
import io.paceline.gossip.internal.swim.SwimMember;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores all members known to the Serf layer, regardless of status, ordered by name. {@link
 * MemberStates} implements the status transitions. Not thread-safe, but the published member list
 * is immutable.
 */
final class MemberDirectory {
  private static final Comparator<MemberEntry> BY_DEPARTURE =
      (a, b) ->
          a.departedAtNanos() == b.departedAtNanos()
              ? a.name().compareTo(b.name())
              : Long.signum(a.departedAtNanos() - b.departedAtNanos());

  private SortedTree<String, MemberEntry> byName = SortedTree.empty();
  private final NavigableSet<MemberEntry> failed = new TreeSet<>(BY_DEPARTURE);
  private final NavigableSet<MemberEntry> left = new TreeSet<>(BY_DEPARTURE);

  private @Nullable List<Member> view;
  private long changes;
  private long heapBytes;
  private final HeapAccount heap;

  MemberDirectory(HeapAccount heap) {
    this.heap = heap;
  }

  @Nullable MemberEntry get(String name) {
    return byName.get(name);
  }

  /** Adds an entry, or replaces the entry with the same name. */
  void put(MemberEntry entry) {
    uncount(entry.name());
    byName = byName.with(entry.name(), entry);
    heapBytes += MemberSize.of(entry.swim());
    if (entry.isFailedOrLeft()) {
      departed(entry.status()).add(entry);
    }
    changed();
  }

  void remove(String name) {
    uncount(name);
    byName = byName.without(name);
    changed();
  }

  private void uncount(String name) {
    MemberEntry old = get(name);
    heapBytes -= old == null ? 0 : MemberSize.of(old.swim());
    if (old != null && old.isFailedOrLeft()) {
      departed(old.status()).remove(old);
    }
  }

  private NavigableSet<MemberEntry> departed(MemberStatus status) {
    return status == MemberStatus.FAILED ? failed : left;
  }

  private void changed() {
    view = null;
    changes++;
    heap.resize(heapBytes);
  }

  /** Returns a counter that changes with every modification. */
  long changes() {
    return changes;
  }

  int size() {
    return byName.size();
  }

  boolean exceedsHeap() {
    return heapBytes > heap.limit();
  }

  /**
   * Returns the fraction of the member limit or heap limit in use, whichever is higher. Departed
   * members are excluded because they can be evicted.
   */
  double utilization(int maxMembers) {
    double upBytes =
        entries().stream()
            .filter(entry -> !entry.isFailedOrLeft())
            .mapToLong(entry -> MemberSize.of(entry.swim()))
            .sum();
    return Math.max(upBytes / MemberSize.admittedOf(heap.limit()), (double) up() / maxMembers);
  }

  List<MemberEntry> entries() {
    return byName.values();
  }

  /** Returns the failed members, earliest departure first. */
  NavigableSet<MemberEntry> failed() {
    return Collections.unmodifiableNavigableSet(failed);
  }

  /** Returns the members that have left, earliest departure first. */
  NavigableSet<MemberEntry> left() {
    return Collections.unmodifiableNavigableSet(left);
  }

  /** Returns the member that failed or left the longest ago. */
  Optional<MemberEntry> firstDeparted() {
    return Stream.concat(failed.stream().limit(1), left.stream().limit(1)).min(BY_DEPARTURE);
  }

  /** Returns the cluster size, excluding members that have failed or left. */
  int up() {
    return byName.size() - failed.size() - left.size();
  }

  List<MemberEntry> matching(Predicate<MemberEntry> wanted) {
    return entries().stream().filter(wanted).toList();
  }

  /** Returns up to {@code count} matching members, chosen uniformly at random. */
  List<MemberEntry> random(RandomGenerator random, int count, Predicate<MemberEntry> wanted) {
    return byName.random(random, count, wanted);
  }

  /** Returns a snapshot of all members. The same instance is returned until something changes. */
  List<Member> members() {
    if (view == null) {
      view = byName.values(MemberEntry::view);
    }
    return view;
  }

  boolean hasFailedAt(PeerAddress address) {
    return failed.stream().anyMatch(entry -> entry.swim().address().equals(address));
  }

  /** Returns the failed members whose address now belongs to an alive or leaving member. */
  List<MemberEntry> replaced() {
    if (failed.isEmpty()) {
      return List.of();
    }
    Set<PeerAddress> taken =
        entries().stream()
            .filter(entry -> !entry.isFailedOrLeft())
            .map(entry -> entry.swim().address())
            .collect(Collectors.toSet());
    return failed.stream().filter(entry -> taken.contains(entry.swim().address())).toList();
  }

  boolean anyLiveExcept(String name) {
    MemberEntry entry = get(name);
    return up() > (entry == null || entry.isFailedOrLeft() ? 0 : 1);
  }

  /**
   * Syncs the local member's entry with its SWIM state. This is needed because the SWIM layer emits
   * no event when it increments the local incarnation for a refutation.
   */
  @SuppressWarnings("ReferenceEquality") // every change creates a new SwimMember
  MemberEntry refreshLocal(SwimMember local) {
    MemberEntry entry = get(local.name());
    if (entry == null) {
      throw new IllegalStateException("not started");
    }
    if (entry.swim() != local) {
      entry = entry.withSwim(local, entry.tags());
      put(entry);
    }
    return entry;
  }
}
