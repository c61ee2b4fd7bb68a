package io.paceline.gossip.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PayloadListenersTest {
  private static final int CAPACITY =
      PayloadListeners.MAX_QUEUED_BYTES / PayloadListeners.ITEM_BYTES;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Integer> received = new ArrayList<>();
  private final PayloadListeners<Integer> listeners =
      new PayloadListeners<>("a test listener", item -> 0, tasks::add);

  @Test
  void a_blocked_listener_gets_everything_that_fit_in_its_queue_and_then_has_room_again() {
    listeners.add(received::add);
    List<Integer> queued =
        IntStream.range(0, CAPACITY + 10).boxed().filter(listeners::offer).toList();

    tasks.remove().run();

    assertThat(received).hasSize(CAPACITY).isEqualTo(queued);
    assertThat(listeners.offer(-1)).isTrue();
  }

  @Test
  void nothing_is_queued_for_a_closed_listener() {
    listeners.add(received::add).close();
    assertThat(listeners.offer(1)).isFalse();
  }
}
