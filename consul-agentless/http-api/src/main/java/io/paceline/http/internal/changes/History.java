package io.paceline.http.internal.changes;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.UserEvent;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;

/**
 * Keeps the most recent member events and user events, up to {@value #MAX_ENTRIES} of each. They
 * are stored separately so that one kind cannot evict the other. Thread-safe.
 */
public final class History {
  static final int MAX_ENTRIES = 256;

  /**
   * One event.
   *
   * @param number sequence number
   * @param at when this agent saw the event
   * @param type the event type, such as {@code member-join} or {@code user-event}
   * @param name the name of the member or user event
   * @param detail the member's address, or the event's payload in base64
   */
  record Entry(long number, Instant at, String type, String name, String detail) {}

  private final Runnable onAdded;

  // Guarded by this.
  private final Deque<Entry> ofMembers = new ArrayDeque<>();
  private final Deque<Entry> events = new ArrayDeque<>();
  private long last;

  History(Runnable onAdded) {
    this.onAdded = onAdded;
  }

  void onMembership(SerfMemberEvent event) {
    Member member = event.member();
    add(ofMembers, event.word(), member.name(), PeerAddress.of(member.address()).toString());
    onAdded.run();
  }

  void onUserEvent(UserEvent event) {
    String payload = Base64.getEncoder().encodeToString(event.payload().toByteArray());
    add(events, "user-event", event.name(), payload);
    onAdded.run();
  }

  private synchronized void add(Deque<Entry> to, String type, String name, String detail) {
    if (to.size() == MAX_ENTRIES) {
      to.removeFirst();
    }
    Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    to.addLast(new Entry(++last, now, type, name, detail));
  }

  synchronized long last() {
    return last;
  }

  /** Returns the member events after the given sequence number, oldest first. */
  synchronized List<Entry> ofMembersAfter(long number) {
    return ofMembers.stream().filter(item -> item.number() > number).toList();
  }

  /** Returns the user events after the given sequence number, oldest first. */
  synchronized List<Entry> eventsAfter(long number) {
    return events.stream().filter(item -> item.number() > number).toList();
  }
}
