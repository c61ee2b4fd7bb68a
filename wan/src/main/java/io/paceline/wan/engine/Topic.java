package io.paceline.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.common.memory.FairBudget;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unsubscribe;
import io.paceline.wan.engine.WanMessage.Update;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The local copy of one service of one datacenter. It has one upstream and any number of
 * subscribers.
 */
final class Topic {
  /*
   * Copies have no versions and no tombstones. Two rules keep a removed instance from returning:
   *
   * 1. Changes come from one upstream, in order.
   * 2. A member that has had a copy subscribes with "fresh". Each gateway on the route then repeats
   *    the request instead of responding from its own copy, which may be older. So the response was
   *    read at the origin after everything that the subscriber has seen.
   */

  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  final TopicName name;
  final TopicContent entries;
  final Subscribers subscribers;

  /**
   * Receives the changes, which are empty if only the age has changed. It is null unless the local
   * member imports this topic.
   */
  @Nullable Consumer<Map<String, Bytes>> importer;

  private final WanState state;
  private final FairBudget<String> budget;

  private @Nullable Link upstream;
  private long upstreamSinceNanos;
  private long serial;
  private boolean pending;
  private OptionalLong rejectedNanos = OptionalLong.empty();

  /** The parts of an incomplete update. */
  private Map<String, Bytes> staged = new LinkedHashMap<>();

  private long stagedBytes;
  private long chargedBytes;
  private String opener = "";
  private long openerBytes;
  private long exportBytes;

  private boolean hadResponse;
  private boolean hasCopy;

  /**
   * Whether the origin's changes are arriving. If not, they arrived until {@link
   * #currentUntilNanos}.
   */
  private boolean current;

  private long currentUntilNanos;

  Topic(TopicName name, WanState state, FairBudget<String> budget) {
    this.name = name;
    this.entries = new TopicContent(name);
    this.state = state;
    this.budget = budget;
    this.subscribers = new Subscribers(name, entries);
    this.upstreamSinceNanos = state.nowNanos;
  }

  /**
   * Returns the age of the copy: 0 while the origin's changes arrive, and {@link
   * WanLimits#AGE_NANOS} only if there is no copy.
   */
  long ageNanos() {
    if (!hasCopy) {
      return WanLimits.AGE_NANOS;
    }
    return current
        ? 0
        : Math.min(Math.max(1, state.since(currentUntilNanos)), WanLimits.AGE_NANOS - 1);
  }

  boolean hasCopy() {
    return hasCopy;
  }

  /** Returns whether the copy would exceed the memory for its datacenter. */
  boolean isRejected() {
    return rejectedNanos.isPresent();
  }

  /** Returns whether there has been a response, or there is none to wait for. */
  boolean isSettled() {
    return hadResponse || !pending;
  }

  boolean isUnused() {
    return importer == null && subscribers.isEmpty();
  }

  /** Applies changes at the origin. The age is that of the oldest part of the content. */
  void export(Map<String, Bytes> changes, long ageNanos) {
    if (!changes.isEmpty() || !hasCopy || current != (ageNanos == 0)) {
      apply(changes, Math.min(ageNanos, WanLimits.AGE_NANOS - 1));
    }
  }

  /** Handles a new subscriber at a gateway that is not the origin. */
  void onSubscribe(Link link, boolean fresh) {
    if (!fresh && isSettled()) {
      subscribers.respond(link, ageNanos());
    } else if (!pending) {
      request();
    }
  }

  /** Changes the upstream link. Null means that there is none. */
  void follow(@Nullable Link link) {
    if (!Objects.equals(link, upstream)) {
      unsubscribe();
      upstream = link;
      upstreamSinceNanos = state.nowNanos;
      request();
    }
  }

  private void request() {
    if (current && !pending && upstream != null) {
      currentUntilNanos = upstream.heardNanos();
    }
    unstage();
    pending = upstream != null && rejectedNanos.isEmpty();
    if (upstream != null && pending) {
      serial = state.random.nextLong();
      boolean fresh = subscribers.onRequest() || hasCopy;
      upstream.send(new Subscribe(name, serial, fresh, entries.digest()));
    } else {
      subscribers.respondToAll(false, ageNanos());
    }
  }

  private void unsubscribe() {
    if (upstream != null) {
      upstream.send(new Unsubscribe(name));
      becomeStale(pending ? currentUntilNanos : upstream.heardNanos());
    }
  }

  private void becomeStale(long sinceNanos) {
    if (current) {
      apply(Map.of(), Math.max(1, state.since(sinceNanos)));
    }
  }

  void onUpdate(Link link, Update update) {
    if (!link.equals(upstream) || update.serial() != serial || rejectedNanos.isPresent()) {
      return;
    }
    staged.putAll(update.entries());
    update.entries().forEach((key, value) -> stagedBytes += entries.heapBytes(key, value));
    if (!charge()) {
      reject();
    } else if (!update.more()) {
      complete(update);
    }
  }

  private void complete(Update last) {
    hadResponse = true;
    apply(last.whole() ? entries.changesTo(staged) : staged, last.ageNanos());
    unstage();
    if (pending) {
      pending = false;
      subscribers.respondToAll(true, ageNanos());
      if (subscribers.isAnyWaiting()) {
        request();
      }
    }
    expire();
  }

  private void apply(Map<String, Bytes> changes, long ageNanos) {
    boolean wasCurrent = current;
    hasCopy |= ageNanos < WanLimits.AGE_NANOS;
    current = ageNanos == 0;
    currentUntilNanos = state.nowNanos - ageNanos;
    changes.forEach(entries::put);
    if (!changes.isEmpty() || !current || !wasCurrent) {
      subscribers.forward(changes, ageNanos);
    }
    notifyImporter(changes);
  }

  private void notifyImporter(Map<String, Bytes> changes) {
    if (importer != null) {
      importer.accept(changes);
    }
  }

  private void reject() {
    state.limitReached(
        "could not import %s from %s; retrying in a minute: too little memory"
            .formatted(name.service(), name.datacenter()));
    rejectedNanos = OptionalLong.of(state.nowNanos);
    unsubscribe();
    request();
    notifyImporter(Map.of());
  }

  void onTick() {
    if (rejectedNanos.isPresent() && state.since(rejectedNanos.getAsLong()) >= RETRY_NANOS) {
      rejectedNanos = OptionalLong.empty();
      request();
    }
    if (pending && state.since(currentUntilNanos) >= WanLimits.TIMEOUT_NANOS) {
      becomeStale(currentUntilNanos); // no change is accepted while a request is pending
    }
    expire();
    useStoredDirectory();
  }

  /**
   * Falls back to the stored directory. Without a directory every name is unknown, and that must
   * end even if the datacenter is gone. The stored one is only a fallback, because it lacks what
   * was exported while this member was down.
   */
  private void useStoredDirectory() {
    if (name.isDirectory()
        && !hasCopy
        && upstream == null
        && state.since(upstreamSinceNanos) >= WanLimits.LINK_WAIT_NANOS) {
      Set<String> stored =
          name.reader().equals(state.pool.datacenter())
              ? state.storedDirectories.getOrDefault(name.datacenter(), Set.of())
              : Set.of();
      apply(TopicContent.directory(stored), state.since(upstreamSinceNanos));
      charge();
    }
  }

  /**
   * Drops a copy that is too old. A directory is kept, because it says which names an unreachable
   * datacenter may have.
   */
  private void expire() {
    if (!current
        && !name.isDirectory()
        && entries.heapBytes() > 0
        && state.policy.expires(ageNanos())) {
      subscribers.suspend();
      apply(entries.changesTo(Map.of()), ageNanos());
      request();
    }
  }

  /** Ends the subscription of an unused topic. */
  void close() {
    unsubscribe();
    budget.release(name.datacenter(), chargedBytes);
    budget.release(opener, openerBytes);
  }

  private void unstage() {
    staged = new LinkedHashMap<>();
    stagedBytes = 0;
    charge();
  }

  private boolean charge() {
    long added = entries.heapBytes() + stagedBytes - chargedBytes;
    boolean fits = budget.take(name.datacenter(), added);
    chargedBytes += fits ? added : 0;
    return fits;
  }

  /**
   * Charges memory to the peer for which the topic was opened, until it is closed. Returns false if
   * there is no room.
   */
  boolean chargeOpener(String peer, long bytes) {
    boolean fits = budget.take(peer, bytes);
    opener = peer;
    openerBytes += fits ? bytes : 0;
    return fits;
  }

  /**
   * Charges the opener for content of this size, at the origin. Returns false if there is no room.
   */
  boolean chargeExport(long bytes) {
    boolean fits = chargeOpener(opener, bytes - exportBytes);
    exportBytes = fits ? bytes : exportBytes;
    return fits;
  }

  /** The peers that subscribe to one topic, and what each of them waits for. */
  static final class Subscribers {
    private enum Phase {
      /**
       * The subscriber has no response yet, and subscribed after the last request to the upstream.
       */
      WAITING,
      /** The subscriber will get the response to the pending request. */
      REQUESTED,
      /** The subscriber has the local copy, and receives its changes. */
      ACTIVE
    }

    private static final class Subscriber {
      final long serial;
      boolean fresh;
      long digest;
      Phase phase = Phase.WAITING;

      /** Whether the subscriber may have extra entries from its earlier copy. */
      boolean merged;

      Subscriber(Subscribe request) {
        serial = request.serial();
        fresh = request.fresh();
        digest = request.digest();
      }
    }

    private final TopicName topic;
    private final TopicContent entries;
    private final Map<Link, Subscriber> all = new LinkedHashMap<>();

    Subscribers(TopicName topic, TopicContent entries) {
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

    /**
     * Records that a request is sent upstream. Returns whether a subscriber needs a fresh response.
     */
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

    /**
     * Responds to the subscribers that accept any copy. After a response from the upstream, it also
     * responds to those that waited for one.
     */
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
      send(
          link,
          subscriber,
          whole,
          ageNanos,
          TopicContent.split(whole ? entries.values() : Map.of()));
    }

    /** Responds to all waiting subscribers by merging the local copy into theirs. */
    void mergeIntoCopies() {
      all.forEach(
          (link, each) -> {
            if (each.phase != Phase.ACTIVE) {
              each.phase = Phase.ACTIVE;
              each.merged = true;
              send(link, each, false, 0, TopicContent.split(entries.values()));
            }
          });
    }

    /** Removes the extra entries that {@link #mergeIntoCopies} has left at subscribers. */
    void replaceMergedCopies() {
      all.forEach(
          (link, each) -> {
            if (each.merged) {
              each.merged = false;
              send(link, each, true, 0, TopicContent.split(entries.values()));
            }
          });
    }

    void forward(Map<String, Bytes> changes, long ageNanos) {
      List<Map<String, Bytes>> parts = TopicContent.split(changes);
      all.forEach(
          (link, each) -> {
            if (each.phase == Phase.ACTIVE) {
              send(link, each, false, ageNanos, parts);
            }
          });
    }

    /**
     * Stops updating the subscribers, because the local copy is about to expire. They keep their
     * copies for their own stale time.
     */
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
        link.send(
            new Update(topic, to.serial, whole, i < parts.size() - 1, ageNanos, parts.get(i)));
      }
    }
  }
}
