package io.paceline.gossip.internal.replication;

import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks which versions of a log a replica has seen: all versions up to some point, plus a few
 * ranges beyond gaps, since broadcasts can arrive out of order. A range {@code (from, to]} excludes
 * its start.
 */
final class VersionRanges {
  private final TreeMap<Long, Long> beyond = new TreeMap<>();
  private long upTo;

  /** Returns the highest version seen with no gaps before it. */
  long upTo() {
    return upTo;
  }

  /** Returns the highest version seen so far. */
  long highest() {
    return beyond.isEmpty() ? upTo : beyond.lastEntry().getValue();
  }

  /** Returns whether a version is missing below the highest known one. */
  boolean hasGap() {
    return !beyond.isEmpty();
  }

  /** Adds a range. Returns false if the whole range was already known. */
  boolean add(long from, long to) {
    if (from >= to || isKnown(from, to)) {
      return false;
    }
    long start = from;
    long end = to;
    Map.Entry<Long, Long> near = beyond.floorEntry(start);
    if (near == null || near.getValue() < start) {
      near = beyond.ceilingEntry(start);
    }
    while (near != null && near.getKey() <= end) {
      start = Math.min(start, near.getKey());
      end = Math.max(end, near.getValue());
      beyond.remove(near.getKey());
      near = beyond.ceilingEntry(start);
    }
    if (start <= upTo) {
      upTo = end;
    } else {
      beyond.put(start, end);
      if (beyond.size() > CatalogLimits.RANGES) {
        // Drop the highest range; peers will resend it.
        beyond.pollLastEntry();
      }
    }
    return true;
  }

  private boolean isKnown(long from, long to) {
    Map.Entry<Long, Long> near = beyond.floorEntry(from);
    return to <= upTo || (near != null && near.getValue() >= to);
  }
}
