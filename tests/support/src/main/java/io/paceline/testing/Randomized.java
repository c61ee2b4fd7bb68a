package io.paceline.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that must pass with every seed, and replaces {@code @Test}. The method takes a
 * {@code long} seed. It runs in rounds with consecutive seeds, and stops at the first failure.
 *
 * <p>The test's usual suite runs a few rounds. The {@linkplain Suite#EXTENDED extended suite}
 * starts from a new seed, and adds rounds until the time budget is spent. In any suite, {@code
 * -Dpaceline.seed=N} replays one round, and {@code -Dpaceline.rounds=N} sets the number of rounds.
 *
 * <p>A statistical test, which an unlucky seed could fail, needs fixed seeds instead.
 */
@Tag("randomized")
@TestTemplate
@ExtendWith(RandomizedExtension.class)
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Randomized {
  long NEW_SEED = -1;

  /** The number of rounds in the usual suite, and the minimum in the extended suite. */
  int rounds() default 1;

  /** The first seed in the usual suite. By default, each run has a new one. */
  long firstSeed() default NEW_SEED;

  /** How long the extended suite keeps starting rounds. */
  int budgetSeconds();
}
