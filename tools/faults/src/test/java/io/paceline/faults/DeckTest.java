package io.paceline.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeckTest {
  private static final Set<Fault> FOUR =
      EnumSet.of(Fault.KILL, Fault.LEAVE, Fault.PAUSE, Fault.CUT);

  private static List<Fault> draw(int count, long seed, boolean fromBottom) {
    return Stream.generate(new Deck(FOUR, seed, fromBottom)::draw).limit(count).toList();
  }

  @Test
  void the_seed_decides_the_order() {
    assertThat(draw(40, 1, false)).isEqualTo(draw(40, 1, false)).isNotEqualTo(draw(40, 2, false));
  }

  @Test
  void decks_that_are_dealt_from_opposite_ends_cover_all_faults_in_half_the_time() {
    assertThat(Stream.concat(draw(2, 1, false).stream(), draw(2, 1, true).stream()))
        .containsExactlyInAnyOrderElementsOf(FOUR);
  }
}
