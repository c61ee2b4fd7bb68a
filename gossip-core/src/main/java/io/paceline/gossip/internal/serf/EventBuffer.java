package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.SerfMessage.SerfState.Event;
import io.paceline.gossip.internal.message.SerfMessage.SerfState.EventsAt;
import io.paceline.gossip.internal.message.SerfMessage.UserEventMessage;
import io.paceline.gossip.internal.wire.WireLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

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
  static final int MAX_EVENTS_PER_SLOT = 256;

  /** Peers reject a push/pull state with more events than this. */
  static final int MAX_EVENTS = WireLimits.SERF_STATE_EVENTS;

  static final int MAX_BYTES = 4 << 20;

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

  private record Content(String name, Bytes payload) {}

  /** For each Lamport time, its events and the engine time at which each was fired. */
  private final NavigableMap<Long, Map<Content, Long>> byTime = new TreeMap<>();

  private long floor;
  private int count;
  private int bytes;

  /**
   * Classifies an event and remembers it if it is new.
   *
   * @param clock the event clock after it has witnessed the event
   */
  Verdict offer(UserEventMessage message, long clock, long firedNanos) {
    if (message.lTime() < floor || message.lTime() < clock - SLOTS) {
      return Verdict.OLD;
    }
    Map<Content, Long> slot = byTime.computeIfAbsent(message.lTime(), _ -> new LinkedHashMap<>(2));
    Content event = new Content(message.name(), message.payload());
    if (slot.containsKey(event)) {
      return Verdict.DUPLICATE;
    }
    if (slot.size() == MAX_EVENTS_PER_SLOT) {
      return Verdict.EXCESS;
    }
    slot.put(event, firedNanos);
    count++;
    bytes += size(event);
    while (count > MAX_EVENTS || bytes > MAX_BYTES || byTime.firstKey() < clock - SLOTS) {
      Map.Entry<Long, Map<Content, Long>> oldest = byTime.pollFirstEntry();
      count -= oldest.getValue().size();
      bytes -= oldest.getValue().keySet().stream().mapToInt(EventBuffer::size).sum();
      floor = oldest.getKey() + 1;
    }
    return Verdict.NEW;
  }

  private static int size(Content event) {
    return event.name().length() + event.payload().size();
  }

  /** Returns the buffered events in Lamport order. Their ages are rounded up. */
  List<EventsAt> events(long nowNanos) {
    return byTime.entrySet().stream()
        .map(slot -> new EventsAt(slot.getKey(), withAges(slot.getValue(), nowNanos)))
        .toList();
  }

  private static List<Event> withAges(Map<Content, Long> slot, long nowNanos) {
    List<Event> events = new ArrayList<>(slot.size());
    slot.forEach(
        (event, firedNanos) -> {
          long ageMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - firedNanos) + 1;
          events.add(new Event(event.name(), event.payload(), ageMillis));
        });
    return events;
  }

  int bytes() {
    return bytes;
  }
}
