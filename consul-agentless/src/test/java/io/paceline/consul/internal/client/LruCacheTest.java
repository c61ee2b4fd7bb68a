package io.paceline.consul.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LruCacheTest {
  private final LruCache<String, Integer> cache = new LruCache<>(10, (key, value) -> value);

  @Test
  void evicts_the_least_recently_used_entries_until_a_new_one_fits() {
    Stream.of("a", "b", "c").forEach(key -> cache.put(key, 3));
    assertThat(cache.get("a")).isEqualTo(3);
    cache.put("d", 5);
    assertThat(Stream.of("a", "b", "c", "d").map(cache::get)).containsExactly(3, null, null, 5);
  }

  @Test
  void a_replaced_or_removed_value_no_longer_counts() {
    cache.put("a", 2);
    cache.put("b", 8);
    cache.put("b", 7);
    cache.remove("b");
    cache.put("c", 8);
    assertThat(Stream.of("a", "b", "c").map(cache::get)).containsExactly(2, null, 8);
  }

  @Test
  void a_value_over_the_limit_removes_only_the_one_that_it_replaces() {
    cache.put("a", 1);
    cache.put("b", 1);
    cache.put("b", 11);
    assertThat(Stream.of("a", "b").map(cache::get)).containsExactly(1, null);
  }
}
