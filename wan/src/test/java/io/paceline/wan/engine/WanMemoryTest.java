package io.paceline.wan.engine;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WanMemoryTest {

  /** The heap's share bounds the file, which is read up to that size. */
  @Test
  void stores_all_names_in_less_room_than_they_are_charged_in_the_heap() {
    Set<String> names =
        IntStream.range(0, 12_000).mapToObj(i -> i + "€".repeat(80)).collect(toSet());
    TopicContent charged = new TopicContent(new TopicName("west", TopicName.DIRECTORY, "east"));
    TopicContent.directory(names).forEach(charged::put);
    WanMemory memory =
        new WanMemory(new WanMessage.PoolState(1, 2, Map.of()), List.of(), Map.of("west", names));

    List<String> lines = memory.lines();

    assertThat(WanMemory.restore(lines, 0, new Random(0)).hasContentOf(memory)).isTrue();
    assertThat(lines.stream().mapToLong(String::length).sum()).isLessThan(charged.heapBytes());
  }
}
