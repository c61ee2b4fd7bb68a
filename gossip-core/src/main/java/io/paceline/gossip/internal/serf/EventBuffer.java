package io.paceline.gossip.internal.serf;

import io.paceline.gossip.internal.message.SerfMessage.SerfState.Event;
import io.paceline.gossip.internal.message.SerfMessage.SerfState.EventsAt;
import io.paceline.gossip.internal.message.SerfMessage.UserEventMessage;
import io.paceline.gossip.internal.wire.WireLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Buffers user events from the last 512 Lamport ticks, for duplicate detection and for sending to
 * peers in push/pulls. Not thread-safe.
 *
 * <p>The buffer limits both the number of events and their total size, and evicts the oldest events
 * when either limit is reached. After an eviction, events of the same age or older are rejected,
 * because they can no longer be checked for duplicates.
 */
final class EventBuffer {
  static final int SLOTS = 512;

  /** Members that fire events concurrently give them the same Lamport time. */
  static final int EVENTS_PER_SLOT_MAX = 256;

  /** Peers reject a push/pull state with more events than this. */
  static final int EVENTS_MAX = WireLimits.SERF_STATE_EVENTS;

  static final int BYTES_MAX = 4 << 20;

  /** The classification of a received event. */
  enum Verdict {
    /** The event is new and must be delivered and rebroadcast. */
    NEW,
    /** The event has been seen before. */
    DUPLICATE,
    /** The event is too old to check for duplicates. */
    OLD,
    /** There are too many events with the same Lamport time. */
    EXCESS
  }

  private final NavigableMap<Long, List<Event>> byTime = new TreeMap<>();
  private @Nullable List<EventsAt> view;
  private long floor;
  private int count;
  private int bytes;

  /**
   * Classifies an event and remembers it if it is new.
   *
   * @param clock the event clock after it has witnessed the event
   */
  Verdict offer(UserEventMessage message, long clock) {
    if (message.lTime() < floor || message.lTime() < clock - SLOTS) {
      return Verdict.OLD;
    }
    List<Event> slot = byTime.computeIfAbsent(message.lTime(), first -> new ArrayList<>(1));
    Event event = new Event(message.name(), message.payload());
    if (slot.contains(event)) {
      return Verdict.DUPLICATE;
    }
    if (slot.size() == EVENTS_PER_SLOT_MAX) {
      return Verdict.EXCESS;
    }
    view = null;
    slot.add(event);
    count++;
    bytes += size(event);
    while (count > EVENTS_MAX || bytes > BYTES_MAX || byTime.firstKey() < clock - SLOTS) {
      Map.Entry<Long, List<Event>> oldest = byTime.pollFirstEntry();
      count -= oldest.getValue().size();
      bytes -= oldest.getValue().stream().mapToInt(EventBuffer::size).sum();
      raiseFloor(oldest.getKey() + 1);
    }
    return Verdict.NEW;
  }

  private static int size(Event event) {
    return event.name().length() + event.payload().size();
  }

  /** Treats all events before the given Lamport time as old from now on. */
  void raiseFloor(long lTime) {
    floor = Math.max(floor, lTime);
  }

  /**
   * Returns the buffered events, oldest first. The list is the same object until something changes.
   */
  List<EventsAt> events() {
    if (view == null) {
      view =
          byTime.entrySet().stream()
              .map(slot -> new EventsAt(slot.getKey(), List.copyOf(slot.getValue())))
              .toList();
    }
    return view;
  }

  int bytes() {
    return bytes;
  }
}
