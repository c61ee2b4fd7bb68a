package io.paceline.sidecar.api;

import io.paceline.http.internal.catalog.InstanceState;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Remembers since when instances or checks have been in each state other than passing. The catalog
 * hides them while their member is down, and they keep their times if they come back in the same
 * state. Not thread-safe.
 *
 * @param <K> identifies an instance or a check
 */
final class Onsets<K> {
  /** At this limit, the oldest entry is evicted, and counts as new if it comes back. */
  static final int MAX_HIDDEN = 16_384;

  private final Map<K, Map<InstanceState, Onset>> visible = new LinkedHashMap<>();
  private final SequencedMap<K, Map<InstanceState, Onset>> hidden = new LinkedHashMap<>();

  /** Records the current states. Those that the subject was not in yet begin {@code now}. */
  void put(K subject, Set<InstanceState> states, Onset now) {
    Map<InstanceState, Onset> before = of(subject);
    Map<InstanceState, Onset> after = new EnumMap<>(InstanceState.class);
    for (InstanceState state : states) {
      if (state != InstanceState.PASSING) {
        after.put(state, before.getOrDefault(state, now));
      }
    }
    if (after.isEmpty()) {
      visible.remove(subject);
    } else {
      visible.put(subject, after);
    }
  }

  /** Returns the subject's states other than passing. The result never changes. */
  Map<InstanceState, Onset> of(K subject) {
    return visible.getOrDefault(subject, Map.of());
  }

  /** Returns the subjects that are in a state other than passing. */
  Set<K> subjects() {
    return visible.keySet();
  }

  void remove(K subject) {
    visible.remove(subject);
  }

  /** Sets aside a subject that has disappeared with its member. */
  void hide(K subject) {
    hidden.putLast(subject, of(subject));
    visible.remove(subject);
    if (hidden.size() > MAX_HIDDEN) {
      hidden.pollFirstEntry();
    }
  }

  /** Reverses {@link #hide}, and returns the subject's earlier states if it was hidden. */
  Optional<Set<InstanceState>> restore(K subject) {
    Map<InstanceState, Onset> states = hidden.remove(subject);
    if (states == null) {
      return Optional.empty();
    }
    if (!states.isEmpty()) {
      visible.put(subject, states);
    }
    return Optional.of(states.keySet());
  }

  void forgetHidden(Predicate<K> subjects) {
    hidden.keySet().removeIf(subjects);
  }
}
