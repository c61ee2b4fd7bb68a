package io.paceline.wan.engine;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unavailable;
import io.paceline.wan.engine.WanMessage.Unsubscribe;
import io.paceline.wan.engine.WanMessage.Update;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The local member's subscription to a remote datacenter's topic. Requests have no timeout, because
 * a response always arrives eventually unless the link fails.
 */
final class Upstream {
  /*
   * Copies have no versions and no tombstones. Two rules keep a removed instance from returning:
   *
   * 1. Changes come over one link, in order.
   * 2. A member that has had a copy subscribes with "fresh". Each gateway on the route then passes
   *    the request on instead of responding from its own copy, which may be older. So the response
   *    was read at the origin after everything that the subscriber has seen.
   */

  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  enum Phase {
    /** There is no link, or the peer has reported that it cannot respond yet. */
    DEFERRED,
    /** A request has been sent and its response is pending. */
    REQUESTED,
    /** The last request has been answered and the peer is streaming changes. */
    FOLLOWING,
    /**
     * The topic exceeded a memory limit, either locally or at a gateway along the route. The
     * request will be retried later.
     */
    REJECTED
  }

  final Topic topic;

  private final EngineClock clock;
  private final LocalMember local;
  private final ProblemLog problems;
  private final Supplier<EntryPool> pool;

  private @Nullable Link link;
  private Phase phase = Phase.DEFERRED;
  private long firstSerial;
  private long lastSerial;
  private long rejectedNanos;
  private boolean hasReceivedCopy;

  /** The copy being assembled from the parts of an update, or null between updates. */
  private @Nullable Copy incoming;

  Upstream(
      Topic topic,
      EngineClock clock,
      LocalMember local,
      ProblemLog problems,
      Supplier<EntryPool> pool) {
    this.topic = topic;
    this.clock = clock;
    this.local = local;
    this.problems = problems;
    this.pool = pool;
  }

  Phase phase() {
    return phase;
  }

  /** Returns whether the copy has been stale for longer than the policy allows. */
  boolean hasExpired() {
    return topic.copy().staleSinceNanos().stream()
        .anyMatch(since -> local.policy().hasExpired(clock, since));
  }

  // Requests.

  /** Moves the subscription to another link. Pass null if no link is available. */
  void follow(@Nullable Link next) {
    if (!Objects.equals(next, link)) {
      unsubscribe();
      link = next;
      subscribe();
    }
  }

  private void subscribe() {
    if (phase == Phase.REJECTED) {
      return;
    }
    if (link != null) {
      request(link);
      firstSerial = lastSerial;
    }
    enter(link == null ? Phase.DEFERRED : Phase.REQUESTED);
  }

  private void request(Link peer) {
    boolean fresh =
        hasReceivedCopy || topic.subscribers().stream().anyMatch(Subscriber::needsFreshResponse);
    topic.subscribers().forEach(Subscriber::onForwarded);
    lastSerial = peer.nextSerial();
    peer.send(new Subscribe(topic.name, lastSerial, fresh, topic.copy().digest()));
  }

  private void unsubscribe() {
    discardIncoming();
    if (link != null) {
      link.send(new Unsubscribe(topic.name));
      if (topic.hasCopy() && topic.copy().isCurrent()) {
        topic.publish(topic.copy().staleSince(link.heardNanos()));
      }
    }
  }

  private void enter(Phase next) {
    phase = next;
    for (Subscriber each : topic.subscribers()) {
      if (each.request() != Subscriber.Request.ANSWERED) {
        serve(each);
      }
    }
    topic.notifyImporter();
  }

  /**
   * Answers a subscriber's request, forwards it upstream, or tells the subscriber why neither is
   * possible.
   */
  void serve(Subscriber subscriber) {
    boolean fresh = subscriber.needsFreshResponse();
    if (!fresh && topic.hasCopy() && (hasReceivedCopy || phase != Phase.REQUESTED)) {
      subscriber.respond(topic.copy());
    } else if (phase == Phase.FOLLOWING) {
      phase = Phase.REQUESTED;
      request(requireNonNull(link));
    } else if (phase != Phase.REQUESTED) {
      subscriber.defer(
          phase == Phase.REJECTED ? Unavailable.Reason.LIMIT : Unavailable.Reason.NOT_YET);
    }
  }

  // Responses.

  /** Returns whether a message belongs to the current subscription. */
  boolean expects(Link from, long serial) {
    return from.equals(link) && serial >= firstSerial && phase != Phase.REJECTED;
  }

  void onUnavailable(Unavailable.Reason reason) {
    if (reason == Unavailable.Reason.LIMIT) {
      reject("over the memory limit at a gateway");
    } else if (phase == Phase.REQUESTED) {
      enter(Phase.DEFERRED);
    }
  }

  void onUpdate(Update part) {
    Copy next = requireNonNullElse(incoming, part.whole() ? Copy.EMPTY : topic.copy());
    for (String key : part.removed()) {
      next = without(next, key);
    }
    for (Map.Entry<String, Bytes> entry : part.entries().entrySet()) {
      next = with(without(next, entry.getKey()), entry.getKey(), entry.getValue());
    }
    incoming = next;
    if (!pool.get().settle()) {
      reject("over the memory limit");
    } else if (!part.more()) {
      incoming = null;
      hasReceivedCopy = true;
      replaceCopy(
          next.marked(
              part.complete(), part.ageNanos().stream().map(age -> clock.now() - age).findAny()));
      if (phase != Phase.FOLLOWING && part.serial() == lastSerial) {
        onResponse();
      }
      dropIfExpired();
    }
  }

  private void onResponse() {
    for (Subscriber each : topic.subscribers()) {
      if (each.request() == Subscriber.Request.FORWARDED) {
        each.respond(topic.copy());
      }
    }
    enter(Phase.FOLLOWING);
  }

  private void reject(String cause) {
    problems.reportLimit(
        "could not import " + topic.name.describe() + "; retrying in a minute: " + cause);
    rejectedNanos = clock.now();
    unsubscribe();
    enter(Phase.REJECTED);
  }

  // Copy management. The pool holds one reference to each entry in the current or incoming copy.

  private Copy with(Copy next, String key, Bytes value) {
    TopicEntry known = topic.copy().entries().get(key);
    try {
      boolean unchanged = known != null && known.hash() == EntryCodec.hash(key, value);
      return next.with(
          unchanged ? requireNonNull(known) : pool.get().acquire(topic.name, key, value));
    } catch (WireFormatException e) {
      problems.report(
          "ignoring an invalid entry in " + topic.name.describe() + ": " + e.getMessage());
      return next;
    }
  }

  private Copy without(Copy next, String key) {
    TopicEntry entry = next.entries().get(key);
    if (!Objects.equals(entry, topic.copy().entries().get(key))) {
      pool.get().release(entry);
    }
    return next.without(key);
  }

  private void replaceCopy(Copy next) {
    release(topic.copy(), next);
    topic.publish(next);
  }

  private void discardIncoming() {
    if (incoming != null) {
      release(incoming, topic.copy());
      incoming = null;
    }
  }

  private void release(Copy dropped, Copy kept) {
    // Avoid creating an entry pool for every datacenter name that a peer sends.
    if (!dropped.isEmpty() || !kept.isEmpty()) {
      EntryPool entries = pool.get();
      kept.changesSince(dropped).forEach(change -> entries.release(change.before()));
      entries.settle();
    }
  }

  /** Serves a stale copy restored from disk until a new copy arrives. */
  void assume(Copy stored) {
    unsubscribe();
    Copy next = Copy.EMPTY.marked(true, stored.staleSinceNanos());
    for (TopicEntry entry : stored.entries().values()) {
      next = with(next, entry.key(), EntryCodec.value(entry));
    }
    replaceCopy(next);
    subscribe();
  }

  void review() {
    if (phase == Phase.REJECTED && clock.hasPassed(rejectedNanos, RETRY_NANOS)) {
      phase = Phase.DEFERRED;
      subscribe();
    }
    dropIfExpired();
  }

  /**
   * Drops the copy if it has expired. Subscribers keep theirs until their own stale time has
   * passed. Directories are never dropped, because they record which services an unreachable
   * datacenter may have.
   */
  private void dropIfExpired() {
    if (!topic.name.isDirectory() && !topic.copy().isEmpty() && hasExpired()) {
      unsubscribe();
      topic.subscribers().forEach(Subscriber::suspend);
      replaceCopy(Copy.EMPTY.marked(true, topic.copy().staleSinceNanos()));
      subscribe();
    }
  }

  void close() {
    unsubscribe();
    replaceCopy(Copy.EMPTY);
  }
}
