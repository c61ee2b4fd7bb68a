package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.swim.SuspicionEvent.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Keeps the last {@value #MAX_EVENTS_PER_MEMBER} suspicion events for each of the {@value
 * #MAX_MEMBERS} most recently suspected members. A member's history outlives its entry in the
 * member table. Departed members are evicted first, so that a stream of short-lived members cannot
 * displace the history of current ones.
 */
final class SuspicionHistory {
  static final int MAX_EVENTS_PER_MEMBER = 32;
  static final int MAX_MEMBERS = 256;

  private final Predicate<String> isUp;
  private final Map<String, Deque<SuspicionRecord>> byMember = new LinkedHashMap<>();

  /** Creates an empty history. {@code isUp} tests whether the named member is alive or suspect. */
  SuspicionHistory(Predicate<String> isUp) {
    this.isUp = isUp;
  }

  void add(String member, SuspicionRecord entry) {
    Deque<SuspicionRecord> entries = byMember.remove(member);
    if (entries == null) {
      entries = new ArrayDeque<>();
      dropOldestMember();
    }
    // Reinsert the member at the end of the map, so that it is evicted last.
    byMember.put(member, entries);
    if (continuesFailedProbes(entries, entry)) {
      // Of consecutive failed probes, keep only the first and the latest. A long suspicion has
      // hundreds, which would evict all other entries.
      entries.removeLast();
    } else if (entries.size() == MAX_EVENTS_PER_MEMBER) {
      entries.removeFirst();
    }
    entries.addLast(entry);
  }

  private static boolean continuesFailedProbes(
      Deque<SuspicionRecord> entries, SuspicionRecord entry) {
    Predicate<SuspicionRecord> isFailedProbe =
        other -> other.kind() == Kind.PROBE_FAILED && other.incarnation() == entry.incarnation();
    return isFailedProbe.test(entry)
        && entries.size() >= 2
        && entries.stream().skip(entries.size() - 2L).allMatch(isFailedProbe);
  }

  private void dropOldestMember() {
    if (byMember.size() == MAX_MEMBERS) {
      String oldest = byMember.keySet().iterator().next();
      byMember.remove(byMember.keySet().stream().filter(isUp.negate()).findFirst().orElse(oldest));
    }
  }

  /** Returns a member's history, oldest first. It is empty if the member was never suspected. */
  List<SuspicionRecord> of(String member) {
    Deque<SuspicionRecord> entries = byMember.get(member);
    return entries == null ? List.of() : List.copyOf(entries);
  }
}
