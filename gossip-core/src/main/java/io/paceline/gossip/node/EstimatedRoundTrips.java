package io.paceline.gossip.node;

import io.paceline.catalog.source.RoundTrips;
import io.paceline.common.concurrent.Futures;
import io.paceline.gossip.message.Coordinate;
import io.paceline.gossip.serf.Vivaldi;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Estimates round-trip times between members from network coordinates. The coordinates are fetched
 * from the engine on demand, at most once a second. Callers never block, because the fetch is
 * asynchronous and only affects later calls. Thread-safe.
 */
final class EstimatedRoundTrips {
  /**
   * How long coordinates are cached. They change with each ack, and a node sends one ping per
   * second.
   */
  private static final long FRESH_NANOS = 1_000_000_000;

  private record Coordinates(Map<String, Coordinate> byNode, long readNanos) {}

  private final Supplier<CompletableFuture<Map<String, Coordinate>>> source;
  private final LongSupplier nanoTime;
  private final AtomicBoolean reading = new AtomicBoolean();

  private volatile @Nullable Coordinates last;

  /** Creates the estimator. {@code source} reads all known coordinates, by node name. */
  EstimatedRoundTrips(
      Supplier<CompletableFuture<Map<String, Coordinate>>> source, LongSupplier nanoTime) {
    this.source = source;
    this.nanoTime = nanoTime;
  }

  /** Returns the estimated round-trip times from the given member to other nodes. */
  RoundTrips from(String member) {
    // Prefetch the coordinates, because the caller will need them soon.
    refresh();
    return node -> seconds(member, node);
  }

  private double seconds(String a, String b) {
    refresh();
    Coordinates known = last;
    Coordinate from = known == null ? null : known.byNode.get(a);
    Coordinate to = known == null ? null : known.byNode.get(b);
    if (from == null || to == null) {
      return Double.NaN;
    }
    return a.equals(b) ? 0 : Vivaldi.distanceSeconds(from, to);
  }

  /** Reads the coordinates again if they are stale and no read is pending. */
  private void refresh() {
    Coordinates known = last;
    boolean fresh = known != null && nanoTime.getAsLong() - known.readNanos < FRESH_NANOS;
    if (!fresh && reading.compareAndSet(false, true)) {
      Futures.attempt(source).whenComplete(this::onCoordinates);
    }
  }

  /**
   * Caches the coordinates. If the read failed, as it does once the node is closed, the previous
   * coordinates are kept.
   */
  private void onCoordinates(
      @Nullable Map<String, Coordinate> byNode, @Nullable Throwable failure) {
    Coordinates known = last;
    Map<String, Coordinate> kept = known == null ? Map.of() : known.byNode;
    last = new Coordinates(byNode == null ? kept : byNode, nanoTime.getAsLong());
    reading.set(false);
  }
}
