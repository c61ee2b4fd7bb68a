package io.paceline.catalog.internal.balancer;

import static io.paceline.catalog.internal.eligibility.Instances.many;
import static io.paceline.catalog.internal.eligibility.Instances.on;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.eligibility.InstanceSelector;
import io.paceline.catalog.internal.eligibility.SelectionContext;
import io.paceline.catalog.internal.eligibility.SelectionPolicy;
import io.paceline.catalog.internal.eligibility.TrafficShares;
import io.paceline.common.internal.hash.StableHash;
import io.paceline.testing.Promise;
import io.paceline.testing.RandomSeed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StrategyTest {
  private static final InstanceLoads IDLE = (index, now) -> InstanceLoads.IDLE;

  private final long seed = RandomSeed.next();
  private final Random random = new Random(seed);
  private final AtomicLong turn = new AtomicLong(random.nextInt(1_000_000));

  @Test
  void round_robin_picks_each_instance_once_from_any_starting_position() {
    TrafficShares three = select(many(3));
    for (int first : new int[] {0, 1, 2, Integer.MAX_VALUE - 1}) {
      turn.set(first);
      List<Integer> chosen = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        chosen.add(choose(Picker.roundRobin(), three, IDLE));
      }
      assertThat(chosen).as("from %s", first).containsExactlyInAnyOrder(0, 1, 2);
    }
  }

  @Test
  void weighted_round_robin_keeps_each_instance_near_its_share_in_any_sequence() {
    TrafficShares selection = select(List.of(weighing(1, "a"), weighing(2, "b"), weighing(7, "c")));
    int[] count = new int[3];
    for (int i = 1; i <= 1_000; i++) {
      count[choose(Picker.roundRobin(), selection, IDLE)]++;
      for (int k = 0; k < 3; k++) {
        assertThat((double) count[k])
            .as("choice %s, seed %s", i, seed)
            // The worst-case deviation across all starting offsets is 3.4.
            .isEqualTo(selection.share(k) * i, offset(3.5));
      }
    }
  }

  @Test
  void random_choices_follow_the_weights() {
    TrafficShares selection = select(List.of(weighing(1, "a"), weighing(3, "b"), weighing(6, "c")));
    int[] count = choices(Picker.randomWeighted(() -> random), selection, IDLE);
    assertThat(count[0] / 20_000.0).as("seed %s", seed).isEqualTo(0.1, offset(0.02));
    assertThat(count[1] / 20_000.0).as("seed %s", seed).isEqualTo(0.3, offset(0.02));
  }

  @Test
  @Promise("B2")
  void instances_with_the_same_load_are_picked_round_robin() {
    InstanceLoads busy = (index, now) -> 7;
    assertThat(choices(Picker.leastLoaded(), select(many(4)), IDLE)).containsOnly(5_000);
    assertThat(choices(Picker.leastLoaded(), select(many(4)), busy)).containsOnly(5_000);
  }

  @Test
  void calls_that_skip_loaded_instances_are_spread_evenly_over_the_others() {
    InstanceLoads loads = (index, now) -> index < 4 ? 3 : 2;
    assertThat(choices(Picker.leastLoaded(), select(many(8)), loads))
        .containsExactly(0, 0, 0, 0, 5_000, 5_000, 5_000, 5_000);
  }

  @Test
  void idle_instances_get_calls_by_their_weights() {
    TrafficShares selection = select(List.of(weighing(1, "a"), weighing(4, "b")));
    assertThat(choices(Picker.leastLoaded(), selection, IDLE)[0])
        .as("seed %s", seed)
        .isBetween(3_990, 4_010);
  }

  @Test
  void loads_are_compared_relative_to_the_weights() {
    TrafficShares selection = select(List.of(weighing(1, "a"), weighing(4, "b")));
    assertThat(choices(Picker.leastLoaded(), selection, (i, now) -> i == 0 ? 1 : 3)[0])
        .as("seed %s", seed)
        .isBetween(3_990, 4_010);
    assertThat(choices(Picker.leastLoaded(), selection, (i, now) -> i == 0 ? 1 : 5)[1]).isZero();
  }

  @Test
  void a_single_instance_is_picked_whatever_its_load() {
    assertThat(choose(Picker.leastLoaded(), select(many(1)), (i, now) -> 9)).isZero();
  }

  @Test
  void rendezvous_gives_a_key_the_same_instance_and_shares_keys_by_weight() {
    TrafficShares selection = select(List.of(weighing(1, "a"), weighing(3, "b"), weighing(6, "c")));
    int[] count = new int[3];
    for (int i = 0; i < 20_000; i++) {
      int chosen = selection.rendezvous(StableHash.of("key-" + i));
      assertThat(selection.rendezvous(StableHash.of("key-" + i))).isEqualTo(chosen);
      count[chosen]++;
    }
    assertThat(count[0] / 20_000.0).isEqualTo(0.1, offset(0.02));
    assertThat(count[1] / 20_000.0).isEqualTo(0.3, offset(0.02));
  }

  @Test
  void removing_an_instance_remaps_only_its_own_keys() {
    List<ServiceEntry> ten = many(10);
    TrafficShares before = select(ten);
    TrafficShares after = select(ten.subList(0, 8));
    int moved = 0;
    for (int i = 0; i < 10_000; i++) {
      int was = before.rendezvous(StableHash.of("key-" + i));
      int is = after.rendezvous(StableHash.of("key-" + i));
      moved += was >= 8 ? 1 : 0;
      assertThat(is == was || was >= 8).as("key %s", i).isTrue();
    }
    assertThat(moved / 10_000.0).isEqualTo(0.2, offset(0.02));
  }

  @Test
  void a_pick_among_many_busy_instances_compares_only_a_few() {
    AtomicLong compared = new AtomicLong();
    choose(Picker.leastLoaded(), select(many(200)), (i, now) -> 2.0 + compared.incrementAndGet());
    assertThat(compared).hasValueLessThanOrEqualTo(8);
  }

  private int choose(Picker strategy, TrafficShares selection, InstanceLoads loads) {
    return strategy.choose(selection, turn, loads, 0);
  }

  private int[] choices(Picker strategy, TrafficShares selection, InstanceLoads loads) {
    int[] count = new int[selection.size()];
    for (int i = 0; i < 20_000; i++) {
      count[choose(strategy, selection, loads)]++;
    }
    return count;
  }

  private static TrafficShares select(List<ServiceEntry> entries) {
    return InstanceSelector.select(
        entries, SelectionPolicy.DEFAULT, SelectionContext.at(Instant.EPOCH));
  }

  private static ServiceEntry weighing(int weight, String node) {
    return on(node, b -> b.weights(Weights.of(weight, 1)));
  }
}
