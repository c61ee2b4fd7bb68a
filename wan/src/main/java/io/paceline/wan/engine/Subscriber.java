package io.paceline.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.wan.engine.TopicName.Purpose;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unavailable;
import io.paceline.wan.engine.WanMessage.Update;
import org.jspecify.annotations.Nullable;

/**
 * One peer's subscription to a topic. Updates are not queued. When the link is writable, the peer
 * receives the difference between its own copy and the latest one, so a slow peer skips versions.
 */
final class Subscriber {
  /** The state of the peer's last {@link Subscribe}. */
  enum Request {
    /** The request arrived after the local member sent its last upstream request. */
    WAITING,
    /**
     * The request will be answered by the response to the local member's pending upstream request.
     */
    FORWARDED,
    ANSWERED
  }

  /** How the peer's copy relates to the local one. */
  private enum Feed {
    /** No changes are sent to the peer. */
    STOPPED,
    /** The peer's copy mirrors the local one and is kept up to date. */
    EXACT,
    /** The peer receives changes but may have extra entries left over from an earlier copy. */
    MERGED
  }

  private final Link link;
  private final TopicName topic;
  private final long firstDigest;
  private Request request = Request.WAITING;
  private Feed feed = Feed.STOPPED;
  private boolean fresh;
  private long requestedSerial;
  private long answeredSerial;
  private Unavailable.@Nullable Reason lastReason;

  /** The copy that the peer will have once the current transfer completes, or null if unknown. */
  private @Nullable Copy sent;

  private @Nullable Copy unsent;
  private @Nullable Transfer transfer;

  Subscriber(Link link, TopicName topic, long firstDigest) {
    this.link = link;
    this.topic = topic;
    this.firstDigest = firstDigest;
  }

  Purpose purpose() {
    return topic.purpose();
  }

  Request request() {
    return request;
  }

  /**
   * Returns whether the peer is waiting for a fresh response, meaning data read at the origin after
   * the request was made.
   */
  boolean needsFreshResponse() {
    return fresh && request != Request.ANSWERED;
  }

  void onRequest(long serial, boolean needsFresh) {
    request = Request.WAITING;
    requestedSerial = serial;
    fresh = needsFresh;
    lastReason = null;
  }

  /** Records that the local member is sending a request upstream. */
  void onForwarded() {
    if (request == Request.WAITING) {
      request = Request.FORWARDED;
    }
  }

  /** Replaces the peer's copy with the given one and starts streaming subsequent changes. */
  void respond(Copy copy) {
    if (feed == Feed.MERGED) {
      sent = null;
    } else if (request == Request.ANSWERED) {
      return;
    } else if (sent == null && firstDigest == copy.digest() && feed == Feed.STOPPED) {
      sent = copy;
    }
    answer(Feed.EXACT, copy);
  }

  /** Like {@link #respond}, but the peer keeps any extra entries that it has. */
  void merge(Copy copy) {
    if (request != Request.ANSWERED) {
      sent = feed == Feed.STOPPED ? Copy.EMPTY : sent;
      answer(feed == Feed.STOPPED ? Feed.MERGED : feed, copy);
    }
  }

  private void answer(Feed next, Copy copy) {
    feed = next;
    request = Request.ANSWERED;
    answeredSerial = requestedSerial;
    onChanged(copy);
  }

  /**
   * Tells a waiting peer why its response is delayed, unless it has already been given the same
   * reason.
   */
  void defer(Unavailable.Reason reason) {
    if (request != Request.ANSWERED && reason != lastReason) {
      lastReason = reason;
      link.send(new Unavailable(topic, requestedSerial, reason));
    }
  }

  /** Stops sending changes until there is a fresh response. The peer keeps its copy. */
  void suspend() {
    if (feed != Feed.STOPPED) {
      feed = Feed.STOPPED;
      onRequest(requestedSerial, true);
    }
  }

  void onChanged(Copy copy) {
    if (feed != Feed.STOPPED) {
      unsent = copy;
      link.schedule(this);
    }
  }

  boolean hasParts() {
    return transfer != null || unsent != null;
  }

  Update nextPart(long nowNanos) {
    if (transfer == null) {
      transfer = new Transfer(topic, answeredSerial, sent, requireNonNull(unsent));
      sent = unsent;
      unsent = null;
    }
    Update part = transfer.nextPart(nowNanos);
    transfer = part.more() ? transfer : null;
    return part;
  }
}
