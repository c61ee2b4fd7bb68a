package io.paceline.wan.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The datacenters that join addresses connect, in either direction and over any number of steps
 * (rule X8). Only these belong together, whatever else a gateway has learned.
 */
final class JoinGraph {
  /**
   * A placeholder for the target of a join address that has never responded, and may lead to any
   * datacenter.
   */
  static final String UNRESOLVED = "*";

  private final Map<String, List<String>> joined = new TreeMap<>();
  private final Map<String, List<String>> unlinked = new TreeMap<>();

  /** Adds where the join addresses of a datacenter lead, and which datacenters it refuses. */
  void add(String datacenter, List<String> itsJoined, List<String> itsUnlinked) {
    joined.put(datacenter, itsJoined);
    unlinked.put(datacenter, itsUnlinked);
  }

  /** Adds further datacenters that a datacenter refuses. */
  void unlink(String datacenter, List<String> refused) {
    unlinked.put(
        datacenter, Stream.concat(of(unlinked, datacenter).stream(), refused.stream()).toList());
  }

  /** Returns false only if it is certain that no join addresses connect the two datacenters. */
  boolean mayConnect(String from, String to) {
    if (joined.values().stream().anyMatch(names -> names.contains(UNRESOLVED))) {
      return true;
    }
    Set<String> seen = new HashSet<>(); // looked up only
    Deque<String> next = new ArrayDeque<>(List.of(from));
    while (!next.isEmpty() && !seen.contains(to)) {
      neighbours(next.remove()).filter(seen::add).forEach(next::add);
    }
    return seen.contains(to);
  }

  private Stream<String> neighbours(String one) {
    Stream<String> joining =
        joined.keySet().stream().filter(other -> of(joined, other).contains(one));
    return Stream.concat(of(joined, one).stream(), joining)
        .filter(other -> !of(unlinked, one).contains(other) && !of(unlinked, other).contains(one));
  }

  private static List<String> of(Map<String, List<String>> names, String datacenter) {
    return names.getOrDefault(datacenter, List.of());
  }
}
