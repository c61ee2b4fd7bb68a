package io.paceline.wan.engine;

import io.paceline.catalog.snapshot.Difference;
import io.paceline.common.collect.SortedTree;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/**
 * An immutable snapshot of a topic's content. Successive versions share unchanged entries.
 *
 * @param digest the sum of the entry hashes
 * @param complete false if the origin may be missing entries (rule X6)
 * @param staleSinceNanos when the copy became stale, or empty if it is still receiving updates from
 *     the origin
 */
record Copy(
    SortedTree<String, TopicEntry> entries,
    long digest,
    boolean complete,
    OptionalLong staleSinceNanos) {
  static final Copy EMPTY = new Copy(SortedTree.empty(), 0, true, OptionalLong.empty());

  boolean isCurrent() {
    return staleSinceNanos.isEmpty();
  }

  boolean isEmpty() {
    return entries.size() == 0;
  }

  Copy with(TopicEntry entry) {
    long sum = digestWithout(entry.key()) + entry.hash();
    return entry.equals(entries.get(entry.key()))
        ? this
        : new Copy(entries.with(entry.key(), entry), sum, complete, staleSinceNanos);
  }

  Copy without(String key) {
    return new Copy(entries.without(key), digestWithout(key), complete, staleSinceNanos);
  }

  private long digestWithout(String key) {
    TopicEntry old = entries.get(key);
    return old == null ? digest : digest - old.hash();
  }

  Copy marked(boolean isComplete, OptionalLong sinceNanos) {
    return new Copy(entries, digest, isComplete, sinceNanos);
  }

  Copy staleSince(long nanos) {
    return marked(complete, OptionalLong.of(nanos));
  }

  /** Returns the entries that differ from an earlier version, in O(log n) time per difference. */
  List<Difference<TopicEntry>> changesSince(Copy earlier) {
    return Difference.between(
        earlier.entries.values(), entries.values(), Comparator.comparing(TopicEntry::key));
  }
}
