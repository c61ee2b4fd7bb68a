package io.paceline.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Heartbeat;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.PoolState;
import io.paceline.wan.engine.WanMessage.Route;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A stream between two gateways, or between a member and its gateway, with its heartbeat. */
final class Link {
  /** The round trip is the minimum of this many samples, which excludes queues and pauses. */
  private static final int SAMPLES = 5;

  private static final long SIGNIFICANT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  final WanStream stream;
  final boolean inPool;
  final boolean dialled;

  /** The peer's routes, by datacenter. */
  final Map<String, Route> received = new TreeMap<>();

  /**
   * The routes that the peer has withdrawn, by datacenter. It is empty unless the peer is a
   * gateway.
   */
  final Map<String, Route> withdrawals = new TreeMap<>();

  /** The routes that the peer has from the local member. */
  final Map<String, Route> announced = new TreeMap<>();

  /** The topics that the peer subscribes to. */
  final Set<Topic> subscriptions = new LinkedHashSet<>();

  /** The dialer's {@link Hello#nonce}. */
  long nonce;

  /** Whether the peer has been sent {@link WanMessage.EndOfRoutes}. */
  boolean hasAllRoutes;

  /** The state of the pool that the peer was last sent. */
  @Nullable PoolState sentPoolState;

  private final WanState state;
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

  Link(WanState state, WanStream stream, boolean inPool, boolean dialled) {
    this.state = state;
    this.stream = stream;
    this.inPool = inPool;
    this.dialled = dialled;
    this.heardNanos = state.nowNanos;
  }

  void open(Hello hello) {
    peer = hello;
    heardNanos = state.nowNanos;
    beat(false, state.nowNanos);
  }

  boolean isOpen() {
    return peer != null;
  }

  Hello peer() {
    return requireNonNull(peer);
  }

  void send(WanMessage message) {
    Bytes bytes = WanCodec.encode(message);
    bytesSent += bytes.size();
    stream.send(bytes);
  }

  void onReceived(int bytes) {
    bytesReceived += bytes;
    if (isOpen()) {
      heardNanos = state.nowNanos;
    }
  }

  long heardNanos() {
    return heardNanos;
  }

  boolean isTimedOut() {
    return state.since(heardNanos) >= WanLimits.TIMEOUT_NANOS;
  }

  /**
   * Sends a heartbeat if one is due. The dialer starts each exchange; the other side does so only
   * if a large transfer delays the dialer's heartbeat. The first samples are taken more often,
   * because a cold JVM inflates them.
   */
  void onTick() {
    long interval = dialled ? WanLimits.HEARTBEAT_NANOS : WanLimits.HEARTBEAT_NANOS * 3 / 2;
    boolean measuring = dialled && !inPool && sampleCount < SAMPLES;
    if (isOpen() && (measuring || state.since(beatNanos) >= interval)) {
      beat(false, state.nowNanos);
    }
    if (isOpen() && inPool && !state.poolState().equals(sentPoolState)) {
      sentPoolState = state.poolState();
      send(sentPoolState);
    }
  }

  void onHeartbeat(Heartbeat heartbeat) {
    if (heartbeat.ack()) {
      lastSampleNanos = Math.max(0, state.since(heartbeat.stampNanos()));
      sample(lastSampleNanos);
    } else {
      acked = true;
      sample(heartbeat.roundTripNanos());
      beat(true, heartbeat.stampNanos());
    }
  }

  /**
   * Returns whether the peer can be sent routes. It must get an ack first, because it needs the
   * round trip.
   */
  boolean takesRoutes() {
    return acked;
  }

  private void beat(boolean ack, long stampNanos) {
    beatNanos = state.nowNanos;
    send(new Heartbeat(ack, stampNanos, lastSampleNanos));
  }

  /**
   * Records a round trip. Small changes are ignored, so that jitter does not reorder the
   * datacenters.
   */
  private void sample(long nanos) {
    if (nanos == 0) {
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
   * Returns the distance that this link adds to a route. It is 0 within the pool, so that all its
   * members agree on the order of datacenters.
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
