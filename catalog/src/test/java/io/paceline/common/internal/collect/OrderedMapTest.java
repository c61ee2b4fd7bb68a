package io.paceline.common.internal.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OrderedMapTest {
  private final Map<String, Integer> source = new LinkedHashMap<>();

  OrderedMapTest() {
    for (int i = 9; i > 0; i--) {
      source.put("key" + i, i);
    }
  }

  @Test
  void it_keeps_the_order_and_equals_any_map_with_the_same_content() {
    OrderedMap<String, Integer> copy = OrderedMap.copyOf(source);
    assertThat(copy.keySet()).containsExactlyElementsOf(source.keySet());
    assertThat(copy).isEqualTo(source).hasSameHashCodeAs(source);
    assertThat(copy.get("key3")).isEqualTo(3);
    assertThat(copy.get("none")).isNull();
    assertThat(copy.containsKey("key9")).isTrue();
  }

  @Test
  void a_copy_is_immutable_and_independent_of_its_source() {
    OrderedMap<String, Integer> copy = OrderedMap.copyOf(source);
    source.put("later", 1);
    assertThat(copy).hasSize(9);
    assertThatThrownBy(() -> copy.put("key", 1)).isInstanceOf(UnsupportedOperationException.class);
    assertThatThrownBy(copy::clear).isInstanceOf(UnsupportedOperationException.class);
    assertThatThrownBy(() -> copy.entrySet().iterator().next().setValue(2))
        .isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void copying_an_ordered_or_empty_map_reuses_the_instance() {
    OrderedMap<String, Integer> copy = OrderedMap.copyOf(source);
    assertThat(OrderedMap.copyOf(copy)).isSameAs(copy);
    assertThat(OrderedMap.copyOf(Map.of())).isSameAs(OrderedMap.copyOf(new LinkedHashMap<>()));
  }

  @Test
  void small_and_large_maps_find_their_keys_and_no_others() {
    for (int i = 0; i < 20; i++) {
      source.put("key-" + i, i);
      OrderedMap<String, Integer> copy = OrderedMap.copyOf(source);
      source.forEach((key, value) -> assertThat(copy.get(key)).isEqualTo(value));
      assertThat(copy).containsExactlyEntriesOf(source).hasSameHashCodeAs(source);
      assertThat(copy.containsKey("absent")).isFalse();
      assertThat(copy.get(null)).isNull();
    }
  }
}
