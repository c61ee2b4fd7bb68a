package io.paceline.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Verifies that the mutations that disable individual mechanisms still apply to the current engine
 * code.
 */
final class MechanismTest {
  /** Kills a member and returns how much virtual time passes before a peer declares it dead. */
  private record Detection(long seed) implements Supplier<Duration> {
    @Override
    public Duration get() {
      SimulationOptions options = SimulationOptions.lan().withChecks(SimulationOptions.Checks.NONE);
      Simulation simulation = ConvergedStart.cluster(seed, options, 8);
      VirtualNode peer = simulation.nodes().get(1);
      simulation.nodes().get(0).crash(true);
      assertThat(
              simulation.runUntil(
                  () -> peer.members().get(0).status() == MemberStatus.FAILED,
                  Duration.ofMinutes(1)))
          .isTrue();
      return simulation.now();
    }
  }

  private final Detection task = new Detection(1);

  @Test
  void plain_swim_detects_a_crash_in_its_own_time() {
    assertThat(MutantLoader.without(EnumSet.allOf(Mechanism.class)).run(task))
        .isNotEqualTo(task.get());
  }

  @Test
  void a_copy_with_all_mechanisms_behaves_like_the_original() {
    assertThat(MutantLoader.without(Set.of()).run(task)).isEqualTo(task.get());
  }

  @Test
  void a_lambda_is_rejected_because_it_would_run_the_original() {
    assertThatThrownBy(() -> MutantLoader.without(Set.of()).run(() -> task.get()))
        .hasMessageContaining("could not copy");
  }
}
