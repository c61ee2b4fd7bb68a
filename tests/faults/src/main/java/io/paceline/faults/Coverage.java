package io.paceline.faults;

import static java.util.stream.Collectors.joining;

import io.paceline.faults.Plan.Strike;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Records which faults actually overlapped in a datacenter. Thread-safe. */
final class Coverage {
  private final List<Strike> active = new ArrayList<>();
  private final Set<Fault> injected = EnumSet.noneOf(Fault.class);
  private final SortedSet<String> pairs = new TreeSet<>();

  synchronized void begin(Strike strike) {
    for (Strike other : active) {
      if (other.datacenter().equals(strike.datacenter())) {
        pairs.add(
            Stream.of(strike, other)
                .map(one -> one.fault().toString())
                .sorted()
                .collect(joining("+")));
      }
    }
    active.add(strike);
    injected.add(strike.fault());
  }

  synchronized void end(Strike strike) {
    active.remove(strike);
  }

  /** Lists the pairs of faults that overlapped, and the faults that were never injected. */
  synchronized String describe(Set<Fault> faults) {
    List<String> missing =
        faults.stream().filter(fault -> !injected.contains(fault)).map(Fault::toString).toList();
    return """
    injected %s of %s faults%s
    %s pairs overlapped: %s
    """
        .formatted(
            injected.size(),
            faults.size(),
            missing.isEmpty() ? "" : "; not injected: " + String.join(" ", missing),
            pairs.size(),
            String.join(" ", pairs));
  }
}
