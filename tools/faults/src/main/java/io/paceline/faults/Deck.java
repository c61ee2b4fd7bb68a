package io.paceline.faults;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Faults in random order, in which none is repeated before each has had its turn. Two decks of one
 * seed that are dealt from opposite ends cover all faults in half the time. Not thread-safe.
 */
final class Deck {
  private final Set<Fault> playable;
  private final Random order;
  private final boolean fromBottom;
  private final Deque<Fault> cards = new ArrayDeque<>();

  Deck(Set<Fault> playable, long seed, boolean fromBottom) {
    this.playable = playable;
    this.order = new Random(seed);
    this.fromBottom = fromBottom;
  }

  boolean isEmpty() {
    return playable.isEmpty();
  }

  Fault draw() {
    if (cards.isEmpty()) {
      List<Fault> all = new ArrayList<>(List.of(Fault.values()));
      Collections.shuffle(all, order);
      all.stream().filter(playable::contains).forEach(cards::add);
    }
    return fromBottom ? cards.removeLast() : cards.removeFirst();
  }
}
