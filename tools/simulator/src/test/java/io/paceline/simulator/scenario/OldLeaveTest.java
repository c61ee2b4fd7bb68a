package io.paceline.simulator.scenario;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import io.paceline.testing.Promise;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A paused peer finds a leave message in its socket buffer long after that member has returned. */
final class OldLeaveTest {
  /** SWIM purges a former member after 30 s. */
  @ParameterizedTest
  @CsvSource({"10, false", "10, true", "60, false"})
  @Promise("M9")
  void an_old_leave_does_not_hide_a_member_that_has_returned(int secondsAway, boolean moves) {
    Scenario scenario = Scenario.cluster(3).register("b", "web", 80).converge();
    scenario.pause("c").leave("b").hold(ofSeconds(secondsAway));
    if (moves) {
      Simulation simulation = scenario.simulation();
      simulation.move(simulation.node("b"), simulation.newAddress());
    }
    scenario.restart("b").hold(ofSeconds(30));
    VirtualNode caller = scenario.simulation().node("a");

    boolean hidden =
        scenario
            .resume("c")
            .simulation()
            .runUntil(() -> caller.catalog().service("web").isEmpty(), ofSeconds(30));

    assertThat(hidden).isFalse();
  }
}
