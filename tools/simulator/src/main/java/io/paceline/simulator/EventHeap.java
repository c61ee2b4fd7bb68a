package io.paceline.simulator;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A priority queue of pending events, ordered by time with ties broken in scheduling order. Not
 * thread-safe.
 *
 * <p>It is an indexed 4-ary heap because a node's timer is rescheduled on almost every input, and
 * rescheduling must not leave stale entries behind. To avoid cache misses, the heap stores integer
 * handles ("tickets") instead of references; each sift step would otherwise touch five event
 * objects.
 */
final class EventHeap {
  private static final int CHILDREN = 4;
  private static final int CAPACITY = 1024;

  // Indexed by heap position. Unused tickets are kept in the slots past the end of the heap.
  private long[] times = new long[CAPACITY];
  private int[] tickets = numbers(0, new int[CAPACITY]);

  // Indexed by ticket.
  private @Nullable ScheduledEvent[] occurrences = new @Nullable ScheduledEvent[CAPACITY];
  private int[] places = new int[CAPACITY];

  private int size;
  private long sequence;

  /** Schedules an event, or reschedules it if it is already pending. */
  void schedule(ScheduledEvent occurrence, long atNanos) {
    int place = occurrence.isScheduled() ? places[occurrence.ticket] : admit(occurrence);
    occurrence.atNanos = atNanos;
    occurrence.sequence = sequence++;
    settle(place, atNanos, occurrence.ticket);
  }

  /** Assigns the event a ticket and returns its position at the end of the heap. */
  private int admit(ScheduledEvent occurrence) {
    if (size == tickets.length) {
      times = Arrays.copyOf(times, 2 * size);
      tickets = numbers(size, Arrays.copyOf(tickets, 2 * size));
      occurrences = Arrays.copyOf(occurrences, 2 * size);
      places = Arrays.copyOf(places, 2 * size);
    }
    occurrence.ticket = tickets[size];
    occurrences[occurrence.ticket] = occurrence;
    return size++;
  }

  private static int[] numbers(int from, int[] into) {
    for (int i = from; i < into.length; i++) {
      into[i] = i;
    }
    return into;
  }

  /** Cancels an event. Does nothing if it is not scheduled. */
  void cancel(ScheduledEvent occurrence) {
    if (!occurrence.isScheduled()) {
      return;
    }
    int free = occurrence.ticket;
    occurrence.ticket = ScheduledEvent.NOT_SCHEDULED;
    occurrences[free] = null;
    size--;
    int last = tickets[size];
    tickets[size] = free;
    if (last != free) {
      settle(places[free], times[size], last);
    }
  }

  /** Returns the next event without removing it, or null if there is none. */
  @Nullable ScheduledEvent peek() {
    return size == 0 ? null : occurrences[tickets[0]];
  }

  /** Removes and returns the next event, or returns null if there is none. */
  @Nullable ScheduledEvent poll() {
    ScheduledEvent first = peek();
    if (first != null) {
      cancel(first);
    }
    return first;
  }

  int size() {
    return size;
  }

  /** Sifts a ticket up or down from the given position to restore heap order. */
  private void settle(int place, long time, int ticket) {
    int hole = place;
    while (hole > 0 && isBefore(time, ticket, (hole - 1) / CHILDREN)) {
      int parent = (hole - 1) / CHILDREN;
      put(hole, times[parent], tickets[parent]);
      hole = parent;
    }
    int child = firstChild(hole);
    while (child < size && !isBefore(time, ticket, child)) {
      put(hole, times[child], tickets[child]);
      hole = child;
      child = firstChild(hole);
    }
    put(hole, time, ticket);
  }

  private void put(int place, long time, int ticket) {
    times[place] = time;
    tickets[place] = ticket;
    places[ticket] = place;
  }

  /** Returns the position of the earliest child, or {@code size} if there is none. */
  private int firstChild(int parent) {
    int start = parent * CHILDREN + 1;
    int end = Math.min(start + CHILDREN, size);
    int first = Math.min(start, size);
    for (int child = start + 1; child < end; child++) {
      if (isBefore(times[child], tickets[child], first)) {
        first = child;
      }
    }
    return first;
  }

  private boolean isBefore(long time, int ticket, int place) {
    return time != times[place] ? time < times[place] : sequence(ticket) < sequence(tickets[place]);
  }

  private long sequence(int ticket) {
    ScheduledEvent occurrence = occurrences[ticket];
    if (occurrence == null) {
      throw new IllegalStateException("no event has ticket " + ticket);
    }
    return occurrence.sequence;
  }
}
