package io.paceline.catalog.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.common.internal.collect.SortedTree;
import io.paceline.testing.RandomSeed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DifferenceTest {
  private record Item(int key, int version) {}

  private static final Comparator<Item> BY_KEY = Comparator.comparingInt(Item::key);

  private static SortedTree<Integer, Item> upTo(int size) {
    return SortedTree.of(
        IntStream.range(0, size).mapToObj(key -> new Item(key, 0)).toList(), Item::key);
  }

  @Test
  void versions_of_a_tree_differ_exactly_where_their_lookups_do() {
    long seed = RandomSeed.next();
    Random random = new Random(seed);
    SortedTree<Integer, Item> after = upTo(random.nextInt(2_000));
    for (int round = 0; round < 300; round++) {
      SortedTree<Integer, Item> before = after;
      boolean removes = random.nextBoolean();
      int first = random.nextInt(2_000);
      for (int key = first + random.nextInt(100); key >= first; key--) {
        after = removes ? after.without(key) : after.with(key, new Item(key, random.nextInt(2)));
      }
      List<Difference<Item>> expected = new ArrayList<>();
      for (int key = first; key < first + 100; key++) {
        if (!Objects.equals(before.get(key), after.get(key))) {
          expected.add(new Difference<>(before.get(key), after.get(key)));
        }
      }
      assertThat(Difference.between(before.values(), after.values(), BY_KEY)).isEqualTo(expected);
      assertThat(before.values().equals(after.values())).isEqualTo(expected.isEmpty());
    }
  }

  @Test
  void a_comparison_reads_few_of_fifty_thousand_values() {
    SortedTree<Integer, Item> tree = upTo(50_000);
    AtomicInteger reads = new AtomicInteger();
    Function<Item, Item> counted =
        item -> {
          reads.incrementAndGet();
          return item;
        };
    List<Item> before = tree.values(counted);

    assertThat(Difference.between(before, tree.without(777).values(counted), BY_KEY))
        .containsExactly(new Difference<>(new Item(777, 0), null));
    assertThat(reads.getAndSet(0)).isLessThan(400);
    assertThat(before.equals(tree.with(777, new Item(777, 0)).values(counted))).isTrue();
    assertThat(reads.get()).isLessThan(400);
  }
}
