package io.paceline.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.simulator.ScheduledEvent.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventHeapTest {
  private final EventHeap heap = new EventHeap();

  @Test
  void simultaneous_events_fire_in_scheduling_order() {
    List<ScheduledEvent> expected = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      ScheduledEvent occurrence = new Task(() -> {});
      heap.schedule(occurrence, 5);
      expected.add(occurrence);
    }
    assertThat(drain()).containsExactlyElementsOf(expected);
  }

  @Test
  void a_cancelled_event_does_not_fire() {
    ScheduledEvent stays = new Task(() -> {});
    ScheduledEvent cancelled = new Task(() -> {});
    heap.schedule(cancelled, 1);
    heap.schedule(stays, 2);
    heap.cancel(cancelled);
    heap.cancel(cancelled);
    assertThat(cancelled.isScheduled()).isFalse();
    assertThat(drain()).containsExactly(stays);
  }

  @Test
  void any_mix_of_scheduling_moving_and_cancelling_keeps_the_order() {
    var random = new SeededRandom(99);
    List<ScheduledEvent> scheduled = new ArrayList<>();
    for (int step = 0; step < 20_000; step++) {
      int draw = random.nextInt(10);
      if (draw < 5 || scheduled.isEmpty()) {
        ScheduledEvent occurrence = new Task(() -> {});
        scheduled.add(occurrence);
        heap.schedule(occurrence, random.nextInt(500));
      } else if (draw < 8) {
        heap.schedule(scheduled.get(random.nextInt(scheduled.size())), random.nextInt(500));
      } else if (draw < 9) {
        heap.cancel(scheduled.remove(random.nextInt(scheduled.size())));
      } else {
        assertThat(heap.poll()).isSameAs(first(scheduled));
        scheduled.remove(first(scheduled));
      }
      assertThat(heap.size()).isEqualTo(scheduled.size());
    }
    scheduled.sort(ORDER);
    assertThat(drain()).containsExactlyElementsOf(scheduled);
  }

  private static final Comparator<ScheduledEvent> ORDER =
      Comparator.<ScheduledEvent>comparingLong(o -> o.atNanos).thenComparingLong(o -> o.sequence);

  private static ScheduledEvent first(List<ScheduledEvent> scheduled) {
    return scheduled.stream().min(ORDER).orElseThrow();
  }

  private List<ScheduledEvent> drain() {
    List<ScheduledEvent> drained = new ArrayList<>();
    for (ScheduledEvent next = heap.poll(); next != null; next = heap.poll()) {
      drained.add(next);
    }
    return drained;
  }
}
