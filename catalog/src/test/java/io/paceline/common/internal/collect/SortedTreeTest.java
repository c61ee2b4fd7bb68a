package io.paceline.common.internal.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.testing.RandomSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SortedTreeTest {
  private static SortedTree<Integer, Integer> upTo(int size) {
    SortedTree<Integer, Integer> tree = SortedTree.empty();
    for (int i = 0; i < size; i++) {
      tree = tree.with(i, i);
    }
    return tree;
  }

  @Test
  void every_version_equals_a_tree_map_while_it_grows_and_shrinks_to_nothing() {
    long seed = RandomSeed.next();
    Random random = new Random(seed);
    SortedTree<Integer, Integer> tree = SortedTree.empty();
    TreeMap<Integer, Integer> model = new TreeMap<>();
    List<List<Integer>> versions = new ArrayList<>();
    List<List<Integer>> expected = new ArrayList<>();
    for (int step = 0; step < 10_000 || !model.isEmpty(); step++) {
      int key = random.nextInt(4_000);
      assertThat(tree.get(key)).isEqualTo(model.get(key));
      if (step < 10_000 && random.nextInt(4) > 0) {
        tree = tree.with(key, step);
        model.put(key, step);
      } else {
        tree = tree.without(key);
        model.remove(key);
      }
      if (step % 200 == 0) {
        versions.add(tree.values());
        expected.add(List.copyOf(model.values()));
      }
    }
    assertThat(versions).isEqualTo(expected);
    assertThat(tree.with(1, 2).values()).containsExactly(2);
  }

  @Test
  void values_are_read_in_any_order_and_only_within_their_bounds() {
    List<Integer> values = upTo(2_000).values();
    for (int index : List.of(1_999, 0, 1_000, 983, 16, 15)) {
      assertThat(values.get(index)).isEqualTo(index);
    }
    assertThatThrownBy(() -> values.get(-1)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> values.get(2_000)).isInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void a_random_selection_finds_each_match_once() {
    assertThat(upTo(1_000).random(new Random(1), 5, value -> value % 333 == 0))
        .containsExactlyInAnyOrder(0, 333, 666, 999);
  }

  @Test
  void a_random_selection_visits_no_more_values_than_it_needs() {
    List<Integer> visited = new ArrayList<>();
    assertThat(upTo(1_000).random(new Random(1), 3, visited::add)).hasSize(3).isEqualTo(visited);
  }

  @Test
  void a_random_selection_without_matches_stops_at_its_limit_of_draws() {
    List<Integer> visited = new ArrayList<>();
    assertThat(upTo(1_000).random(new Random(1), 3, value -> !visited.add(value), 64)).isEmpty();
    assertThat(visited).hasSize(64);
  }

  @Test
  void a_range_includes_its_start_and_excludes_its_end() {
    SortedTree<Integer, Integer> tree = upTo(2_000).without(1_024);
    assertThat(tree.range(1_022, 1_026)).containsExactly(1_022, 1_023, 1_025);
    assertThat(tree.range(1_024, 1_025)).isEmpty();
    assertThat(tree.range(-5, 5_000)).hasSize(1_999);
  }
}
