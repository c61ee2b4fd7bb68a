package io.paceline.http.internal.events;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.UserEvent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** The last {@value #MAX_EVENTS} user events, oldest first. Thread-safe. */
final class EventLog {
  static final int MAX_EVENTS = 256; // as in Consul

  private final Deque<Entry> entries = new ArrayDeque<>(); // guarded by this

  private final List<Expected> expected = new CopyOnWriteArrayList<>();
  private final Predicate<EventTopic> listed;
  private final Runnable onAdded;
  private long added; // guarded by this

  private record Expected(String name, Bytes payload, CompletableFuture<Entry> entry) {}

  /** Creates a log that keeps an event only if {@code listed} accepts its topic when it arrives. */
  EventLog(Predicate<EventTopic> listed, Runnable onAdded) {
    this.listed = listed;
    this.onAdded = onAdded;
  }

  /** An event with an ID that is the same on every member. */
  record Entry(UUID id, UserEvent event) {
    static Entry of(UserEvent event) {
      byte[] name = event.name().getBytes(StandardCharsets.UTF_8);
      byte[] payload = event.payload().toByteArray();
      ByteBuffer all =
          ByteBuffer.allocate(Long.BYTES + Integer.BYTES + name.length + payload.length);
      all.putLong(event.lTime()).putInt(name.length).put(name).put(payload);
      return new Entry(UUID.nameUUIDFromBytes(all.array()), event);
    }

    EventTopic topic() {
      return EventTopic.ofSerfName(event.name());
    }

    /** Derives the query index by XORing the two halves of the ID, as Consul does. */
    long index() {
      return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
    }
  }

  void onUserEvent(UserEvent event) {
    Entry entry = Entry.of(event);
    if (listed.test(entry.topic())) {
      add(entry);
    }
    for (Expected fired : expected) {
      if (fired.name.equals(event.name())
          && fired.payload.equals(event.payload())
          && fired.entry.complete(entry)) {
        return;
      }
    }
  }

  /**
   * Returns a future that completes with the next matching event, whether or not this log lists
   * that event. Cancel the future if the event will never arrive.
   */
  CompletableFuture<Entry> expect(String serfName, Bytes payload) {
    Expected fired = new Expected(serfName, payload, new CompletableFuture<>());
    expected.add(fired);
    fired.entry.whenComplete((_, _) -> expected.remove(fired));
    return fired.entry;
  }

  private void add(Entry entry) {
    synchronized (this) {
      if (entries.size() == MAX_EVENTS) {
        entries.removeFirst();
      }
      entries.addLast(entry);
      added++;
    }
    onAdded.run();
  }

  /** Returns the events with this name, or all events if the name is empty. */
  synchronized List<Entry> list(String name) {
    List<Entry> listed = new ArrayList<>();
    for (Entry entry : entries) {
      if (name.isEmpty() || entry.topic().name().equals(name)) {
        listed.add(entry);
      }
    }
    return listed;
  }

  /** Returns the total number of events added, including evicted ones. */
  synchronized long added() {
    return added;
  }
}
