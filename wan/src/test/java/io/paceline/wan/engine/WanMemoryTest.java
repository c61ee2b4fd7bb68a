package io.paceline.wan.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WanMemoryTest {

  /**
   * Reading the file is capped at the size of the heap budget, so anything that fits in that budget
   * must also fit in the file.
   */
  @Test
  void stores_all_names_in_less_space_than_they_are_charged_in_the_heap() {
    Copy directory = Copy.EMPTY;
    for (int i = 0; i < 12_000; i++) {
      directory = directory.with(EntryCodec.service(i + "€".repeat(80), List.of("€".repeat(80))));
    }
    long charged = directory.entries().values().stream().mapToLong(EntryPool::exportedBytes).sum();
    WanMemory memory = new WanMemory(1, Map.of(), Map.of("west", directory));

    List<String> lines = memory.lines();

    assertThat(WanMemory.restore(lines, 0, new Random(0)).hasContentOf(memory)).isTrue();
    assertThat(lines.stream().mapToLong(String::length).sum()).isLessThan(charged);
  }
}
