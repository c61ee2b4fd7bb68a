package io.paceline.gossip.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.wan.engine.WanMessage.Subscribe;
import io.paceline.gossip.wan.engine.WanMessage.Update;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The peers that subscribe to one topic, and what each of them waits for. */
final class Subscribers {
  private enum Phase {
    /** Has no response yet, and came after the last request to the upstream. */
    WAITING,
    /** Gets the response to the pending request. */
    REQUESTED,
    /** Has the local copy, and gets its changes. */
    ACTIVE
  }

  private static final class Subscriber {
    final long serial;
    boolean fresh;
    long digest;
    Phase phase = Phase.WAITING;

    Subscriber(Subscribe request) {
      serial = request.serial();
      fresh = request.fresh();
      digest = request.digest();
    }
  }

  private final TopicName topic;
  private final Entries entries;
  private final Map<Link, Subscriber> all = new LinkedHashMap<>();

  Subscribers(TopicName topic, Entries entries) {
    this.topic = topic;
    this.entries = entries;
  }

  void add(Link link, Subscribe request) {
    all.put(link, new Subscriber(request));
  }

  void remove(Link link) {
    all.remove(link);
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  boolean isAnyWaiting() {
    return all.values().stream().anyMatch(each -> each.phase == Phase.WAITING);
  }

  /** A request goes upstream; returns whether a subscriber needs a fresh response to it. */
  boolean onRequest() {
    boolean fresh = false;
    for (Subscriber each : all.values()) {
      if (each.phase != Phase.ACTIVE) {
        each.phase = Phase.REQUESTED;
        fresh |= each.fresh;
      }
    }
    return fresh;
  }

  /** Responds to those that accept any copy and, after a response, to those that waited for it. */
  void respondToAll(boolean response, long ageNanos) {
    all.forEach(
        (link, each) -> {
          if (each.phase != Phase.ACTIVE
              && (!each.fresh || (response && each.phase == Phase.REQUESTED))) {
            respond(link, ageNanos);
          }
        });
  }

  void respond(Link link, long ageNanos) {
    Subscriber subscriber = requireNonNull(all.get(link));
    subscriber.phase = Phase.ACTIVE;
    boolean whole = subscriber.digest != entries.digest();
    send(link, subscriber, whole, ageNanos, Entries.split(whole ? entries.values() : Map.of()));
  }

  void forward(Map<String, Bytes> changes, long ageNanos) {
    List<Map<String, Bytes>> parts = Entries.split(changes);
    all.forEach(
        (link, each) -> {
          if (each.phase == Phase.ACTIVE) {
            send(link, each, false, ageNanos, parts);
          }
        });
  }

  /** The local copy is about to expire. Subscribers keep theirs, for their own stale time. */
  void suspend() {
    for (Subscriber each : all.values()) {
      if (each.phase == Phase.ACTIVE) {
        each.phase = Phase.WAITING;
        each.fresh = true;
        each.digest = entries.digest();
      }
    }
  }

  private void send(
      Link link, Subscriber to, boolean whole, long ageNanos, List<Map<String, Bytes>> parts) {
    for (int i = 0; i < parts.size(); i++) {
      link.send(new Update(topic, to.serial, whole, i < parts.size() - 1, ageNanos, parts.get(i)));
    }
  }
}
