package io.paceline.simulator.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.RandomSeed;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Compares the load balancers in randomly generated scenarios. The seeds are fixed, because the
 * comparison is statistical.
 */
@Extended
class RandomSituationsTest {
  /** Paceline is known to do worse than round robin in a few scenarios; see docs/benchmarks.md. */
  @Test
  void paceline_fails_least_over_random_situations_and_is_seldom_worse_than_round_robin() {
    long seed = RandomSeed.replayed().orElse(200_001L);
    List<Standing> standings =
        Standing.ofAll(LongStream.range(seed, seed + 300).mapToObj(Situation::random).toList());
    Standing paceline = standings.get(Contender.PACELINE.ordinal());

    for (Standing other : standings.subList(1, standings.size())) {
      assertThat(paceline.geometricMean(Standing.Match::failureRatio))
          .as("failed calls against %s", other.contender())
          .isLessThan(other.geometricMean(Standing.Match::failureRatio));
      // The p99 is level with that of least requests. The margin is three standard errors.
      double margin = other.contender() == Contender.LEAST_REQUESTS ? 1.1 : 1;
      assertThat(paceline.geometricMean(Standing.Match::p99Ratio))
          .as("p99 against %s", other.contender())
          .isLessThan(margin * other.geometricMean(Standing.Match::p99Ratio));
    }
    assertThat(paceline.matches()).filteredOn(Standing.Match::isLost).hasSizeLessThan(24);
  }
}
