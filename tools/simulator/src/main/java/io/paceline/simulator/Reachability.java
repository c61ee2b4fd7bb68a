package io.paceline.simulator;

import io.paceline.catalog.Transport;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks which network links are blocked or stalled, to simulate switch and firewall faults. Not
 * thread-safe.
 */
final class Reachability {
  /**
   * For each transport, maps a sender to the receivers it cannot reach. Never iterated, so hash
   * order cannot affect determinism.
   */
  private final Map<Transport, Map<Integer, BitSet>> blocked = new EnumMap<>(Transport.class);

  private final Map<Long, Long> clogUntilNanos = new HashMap<>();

  boolean connects(int from, int to, Transport transport) {
    Map<Integer, BitSet> ofTransport = blocked.get(transport);
    if (ofTransport == null) {
      return true;
    }
    BitSet unreachable = ofTransport.get(from);
    return unreachable == null || !unreachable.get(to);
  }

  /** Returns whether the link currently passes datagrams without dropping or stalling them. */
  boolean isClear(int from, int to, long nowNanos) {
    return connects(from, to, Transport.UDP) && arrival(from, to, nowNanos) == nowNanos;
  }

  /** Returns a packet's arrival time, postponed if the link is clogged. */
  long arrival(int from, int to, long arrivalNanos) {
    if (clogUntilNanos.isEmpty()) {
      return arrivalNanos;
    }
    return Math.max(arrivalNanos, clogUntilNanos.getOrDefault(link(from, to), Long.MIN_VALUE));
  }

  /** Drops all traffic from {@code from} to {@code to}. The reverse direction is unaffected. */
  void block(int from, int to) {
    block(from, to, Transport.UDP);
    block(from, to, Transport.TCP);
  }

  /** Drops one protocol in one direction, as a firewall rule would. */
  void block(int from, int to, Transport transport) {
    blocked
        .computeIfAbsent(transport, key -> new HashMap<>())
        .computeIfAbsent(from, key -> new BitSet())
        .set(to);
  }

  void blockBothWays(int one, int other) {
    block(one, other);
    block(other, one);
  }

  /** Partitions the groups from each other. Nodes that aren't in any group are unaffected. */
  void split(List<? extends Collection<Integer>> groups) {
    for (int g = 0; g < groups.size(); g++) {
      for (int h = g + 1; h < groups.size(); h++) {
        for (int one : groups.get(g)) {
          groups.get(h).forEach(other -> blockBothWays(one, other));
        }
      }
    }
  }

  /** Holds packets on this link until the given time, then delivers them in a burst. */
  void clog(int from, int to, long untilNanos) {
    clogUntilNanos.put(link(from, to), untilNanos);
  }

  /** Removes all partitions. Packets delayed on clogged links keep their arrival time. */
  void heal() {
    blocked.clear();
    clogUntilNanos.clear();
  }

  private static long link(int from, int to) {
    return (long) from << 32 | to;
  }
}
