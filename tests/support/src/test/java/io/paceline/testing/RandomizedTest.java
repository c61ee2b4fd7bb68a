package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class RandomizedTest {
  private static final List<Long> seeds = new ArrayList<>();

  private final Properties original = System.getProperties();
  private final SummaryGeneratingListener results = new SummaryGeneratingListener();

  @Disabled("run by the enclosing class")
  static class Samples {
    @Randomized(rounds = 2, firstSeed = 7, budgetSeconds = 3_600)
    void fails_in_the_fifth_round(long seed) {
      seeds.add(seed);
      assertThat(seeds).hasSizeLessThan(5);
    }

    @Randomized(rounds = 2, budgetSeconds = 0)
    void has_no_budget(long seed) {
      seeds.add(seed);
    }
  }

  @BeforeEach
  void isolateProperties() {
    System.setProperties((Properties) original.clone());
    System.clearProperty("paceline.seed");
    System.clearProperty("paceline.rounds");
  }

  @AfterEach
  void restoreProperties() {
    System.setProperties(original);
  }

  @Test
  void the_usual_suite_runs_a_few_rounds_from_the_first_seed() {
    assertThat(run("default", "fails_in_the_fifth_round")).containsExactly(7L, 8L);
  }

  @Test
  void without_a_first_seed_each_run_has_new_seeds() {
    assertThat(run("default", "has_no_budget")).isNotEqualTo(run("default", "has_no_budget"));
  }

  @Test
  void the_extended_suite_tries_new_seeds_and_names_the_first_that_fails() {
    assertThat(run("extended", "fails_in_the_fifth_round")).hasSize(5).doesNotContain(7L);
    assertThat(results.getSummary().getFailures().get(0).getException())
        .hasMessageContaining("-Dpaceline.seed=" + seeds.get(4));
  }

  @Test
  void the_usual_rounds_run_even_if_the_budget_is_spent() {
    assertThat(run("extended", "has_no_budget")).hasSize(2);
  }

  @Test
  void a_replay_ignores_the_budget() {
    System.setProperty("paceline.seed", "42");
    assertThat(run("extended", "fails_in_the_fifth_round")).containsExactly(42L);

    System.setProperty("paceline.rounds", "3");
    assertThat(run("extended", "fails_in_the_fifth_round")).containsExactly(42L, 43L, 44L);
  }

  /** Runs a sample test, and returns the seeds of its rounds. */
  private List<Long> run(String suite, String method) {
    System.setProperty("paceline.suite", suite);
    seeds.clear();
    LauncherConfig quiet =
        LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build();
    LauncherFactory.create(quiet)
        .execute(
            request()
                .selectors(selectMethod(Samples.class, method, long.class))
                .configurationParameter("junit.jupiter.conditions.deactivate", "*")
                .build(),
            results);
    return List.copyOf(seeds);
  }
}
