package io.paceline.gossip.serf;

import io.paceline.gossip.message.SerfMessage.SerfState.Event;
import io.paceline.gossip.message.SerfMessage.SerfState.EventsAt;
import io.paceline.gossip.message.SerfMessage.UserEventMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the user events of the last 512 Lamport times, to detect duplicates and to send the
 * events to peers in a push/pull. Not thread-safe.
 *
 * <p>The buffer is a ring, indexed by the Lamport time modulo its size. It limits both the number
 * of events and their bytes, and evicts the oldest events at a limit. Events as old as the evicted
 * ones are rejected from then on, because duplicates could no longer be detected.
 */
final class EventBuffer {
  static final int SLOTS = 512;
  static final int EVENTS_PER_SLOT_MAX = 64;
  static final int BYTES_MAX = 4 << 20;

  /** The classification of a received event. */
  enum Verdict {
    /** The event is new, and must be delivered and rebroadcast. */
    NEW,
    /** The event has been seen before. */
    DUPLICATE,
    /** The event is too old to check for duplicates. */
    OLD,
    /** There are too many events with the same Lamport time. */
    EXCESS
  }

  private static final class Slot {
    final long lTime;
    final List<Event> events = new ArrayList<>(1);
    int bytes;

    Slot(long lTime) {
      this.lTime = lTime;
    }
  }

  private final @Nullable Slot[] ring = new @Nullable Slot[SLOTS];
  private @Nullable List<EventsAt> view;
  private long floor;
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
    Slot slot = slot(message.lTime());
    Event event = new Event(message.name(), message.payload());
    if (slot.events.contains(event)) {
      return Verdict.DUPLICATE;
    }
    if (slot.events.size() == EVENTS_PER_SLOT_MAX) {
      return Verdict.EXCESS;
    }
    remember(slot, event);
    return Verdict.NEW;
  }

  private Slot slot(long lTime) {
    int index = (int) (lTime % SLOTS);
    Slot slot = ring[index];
    if (slot == null || slot.lTime != lTime) {
      drop(slot);
      slot = new Slot(lTime);
      ring[index] = slot;
    }
    return slot;
  }

  private void remember(Slot slot, Event event) {
    view = null;
    int size = event.name().length() + event.payload().size();
    slot.events.add(event);
    slot.bytes += size;
    bytes += size;
    while (bytes > BYTES_MAX) {
      Slot oldest = slots().get(0);
      ring[(int) (oldest.lTime % SLOTS)] = null;
      drop(oldest);
      raiseFloor(oldest.lTime + 1);
    }
  }

  private void drop(@Nullable Slot slot) {
    if (slot != null) {
      bytes -= slot.bytes;
    }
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
          slots().stream().map(slot -> new EventsAt(slot.lTime, List.copyOf(slot.events))).toList();
    }
    return view;
  }

  private List<Slot> slots() {
    List<Slot> slots = new ArrayList<>();
    for (Slot slot : ring) {
      if (slot != null) {
        slots.add(slot);
      }
    }
    slots.sort(Comparator.comparingLong(slot -> slot.lTime));
    return slots;
  }

  int bytes() {
    return bytes;
  }
}
