package io.paceline.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.TopicName.Purpose;
import io.paceline.wan.engine.WanMessage.Announcement;
import io.paceline.wan.engine.WanMessage.Heartbeat;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.Route;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A heartbeat-monitored connection between two gateways, or between a member and its gateway. */
final class Link {
  /**
   * The number of round-trip samples kept. Taking their minimum filters out queuing delays and
   * pauses.
   */
  private static final int SAMPLES = 5;

  private static final long SIGNIFICANT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** A peer that reads nothing for this long is dropped, even if it keeps sending heartbeats. */
  private static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(1);

  final WanStream stream;
  final boolean inPool;
  final boolean dialed;

  /** The peer's routes, by datacenter. */
  final Map<String, Route> received = new TreeMap<>();

  /** The routes that the local member has announced to the peer. */
  final Map<String, Announcement> announced = new TreeMap<>();

  /** The topics that the peer subscribes to. */
  final Set<Topic> subscriptions = new LinkedHashSet<>();

  /** The dialer's {@link Hello#nonce}. */
  long nonce;

  /** The subscribers with pending updates, grouped by purpose. Each group is served round robin. */
  private final Map<Purpose, Set<Subscriber>> due = new EnumMap<>(Purpose.class);

  private final EngineClock clock;
  private final long createdNanos;
  private final long[] samples = new long[SAMPLES];
  private @Nullable Hello peer;
  private long sampleCount;
  private long lastSampleNanos;
  private long roundTripNanos;
  private boolean acked;
  private long heardNanos;
  private long beatNanos;
  private long bytesSent;
  private long bytesReceived;
  private long bytesAtLastSample;
  private long writableNanos;
  private long lastSerial;

  Link(EngineClock clock, WanStream stream, boolean inPool, boolean dialed) {
    this.clock = clock;
    this.createdNanos = clock.now();
    this.stream = stream;
    this.inPool = inPool;
    this.dialed = dialed;
    this.heardNanos = clock.now();
  }

  void open(Hello hello) {
    peer = hello;
    heardNanos = clock.now();
    beat(false, clock.now());
  }

  boolean isOpen() {
    return peer != null;
  }

  Hello peer() {
    return requireNonNull(peer);
  }

  long nextSerial() {
    return ++lastSerial;
  }

  void send(WanMessage message) {
    Bytes bytes = WanCodec.encode(message);
    bytesSent += bytes.size();
    stream.send(bytes);
  }

  /** Sends a subscriber's updates with backpressure, so that they do not block other messages. */
  void schedule(Subscriber subscriber) {
    if (!hasBacklog()) {
      writableNanos = clock.now();
    }
    due.computeIfAbsent(subscriber.purpose(), first -> new LinkedHashSet<>()).add(subscriber);
    sendParts();
  }

  void cancel(Subscriber subscriber) {
    due.values().forEach(subscribers -> subscribers.remove(subscriber));
  }

  void sendParts() {
    for (Set<Subscriber> subscribers : due.values()) {
      while (!subscribers.isEmpty() && stream.isWritable()) {
        Subscriber next = subscribers.iterator().next();
        subscribers.remove(next);
        send(next.nextPart(clock.now()));
        writableNanos = clock.now();
        if (next.hasParts()) {
          subscribers.add(next);
        }
      }
    }
  }

  private boolean hasBacklog() {
    return due.values().stream().anyMatch(subscribers -> !subscribers.isEmpty());
  }

  void onReceived(int bytes) {
    bytesReceived += bytes;
    onProgress();
  }

  void onProgress() {
    heardNanos = clock.now();
  }

  long heardNanos() {
    return heardNanos;
  }

  boolean isTimedOut() {
    return clock.hasPassed(heardNanos, WanLimits.timeoutNanos(roundTripNanos))
        || (!isOpen() && clock.hasPassed(createdNanos, WanLimits.OPENING_NANOS))
        || (hasBacklog() && clock.hasPassed(writableNanos, STALLED_NANOS));
  }

  /**
   * Sends a heartbeat if one is due. Normally the dialer initiates each exchange; the other side
   * does so only if a large transfer delays the dialer's heartbeat. Heartbeats are more frequent at
   * first, because a cold JVM inflates the early round-trip samples.
   */
  void beatIfDue() {
    long usual = dialed ? WanLimits.HEARTBEAT_NANOS : WanLimits.HEARTBEAT_NANOS * 3 / 2;
    long interval = dialed && !inPool && sampleCount < SAMPLES ? WanLimits.REVIEW_NANOS : usual;
    if (isOpen() && clock.hasPassed(beatNanos, interval)) {
      beat(false, clock.now());
      clock.reviewAfter(interval);
    }
  }

  void onHeartbeat(Heartbeat heartbeat) {
    if (heartbeat.ack()) {
      lastSampleNanos = Math.max(0, clock.since(heartbeat.stampNanos()));
      sample(lastSampleNanos);
    } else {
      acked = true;
      sample(heartbeat.roundTripNanos());
      beat(true, heartbeat.stampNanos());
    }
  }

  /**
   * Returns whether routes can be sent to the peer. The peer must receive an ack first, because it
   * needs to know the round-trip time.
   */
  boolean takesRoutes() {
    return acked;
  }

  private void beat(boolean ack, long stampNanos) {
    beatNanos = clock.now();
    send(new Heartbeat(ack, stampNanos, lastSampleNanos));
  }

  /**
   * Records a round trip. Small changes are ignored, so that jitter does not reorder the
   * datacenters. An increase during a transfer is also ignored, because it reflects queuing rather
   * than distance.
   */
  private void sample(long nanos) {
    boolean busy = bytesSent + bytesReceived - bytesAtLastSample > WanLimits.PART_BYTES;
    bytesAtLastSample = bytesSent + bytesReceived;
    if (nanos == 0 || (busy && sampleCount >= SAMPLES && nanos > roundTripNanos)) {
      return;
    }
    samples[(int) (sampleCount++ % SAMPLES)] = Math.min(nanos, WanLimits.TIMEOUT_NANOS);
    long least = Arrays.stream(samples).limit(sampleCount).min().orElseThrow();
    if (sampleCount <= SAMPLES
        || Math.abs(least - roundTripNanos) > Math.max(SIGNIFICANT_NANOS, roundTripNanos / 10)) {
      roundTripNanos = least;
    }
  }

  /**
   * Returns the distance that this link adds to a route. Links within the pool count as 0, so that
   * all members rank the datacenters in the same order.
   */
  long distanceNanos() {
    return inPool ? 0 : roundTripNanos;
  }

  WanStatus.Link report() {
    return new WanStatus.Link(
        peer().datacenter(),
        peer().name(),
        Duration.ofNanos(roundTripNanos),
        bytesSent,
        bytesReceived);
  }
}
