package io.paceline.gossip.internal.node;

import io.paceline.catalog.internal.source.RoundTrips;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.gossip.internal.engine.GossipEngine;
import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.serf.Vivaldi;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Estimates round-trip times between members. Those of the local member are measured. Only those
 * between two other members come from network coordinates, which take minutes to converge and can
 * place another region closer than a neighbor until then.
 *
 * <p>The data is fetched from the engine on demand, at most once a second. Callers never block,
 * because the fetch is asynchronous and only affects later calls. Thread-safe.
 */
final class EstimatedRoundTrips {
  /**
   * How long the data is cached. It changes with each ack, and a node sends one ping per second.
   */
  private static final long FRESH_NANOS = 1_000_000_000;

  /** What the engine knows about the distances between members. Both maps are keyed by name. */
  record Distances(Map<String, Long> measuredNanos, Map<String, Coordinate> coordinates) {
    static final Distances NONE = new Distances(Map.of(), Map.of());

    static Distances of(GossipEngine engine) {
      return new Distances(engine.measuredRoundTripNanos(), engine.coordinates());
    }

    /** Returns the round-trip time between two members, or empty if it is unknown. */
    Optional<Duration> between(String a, String b, String localName) {
      if (a.equals(b)) {
        return coordinates.containsKey(a) ? Optional.of(Duration.ZERO) : Optional.empty();
      }
      if (a.equals(localName) || b.equals(localName)) {
        String peer = a.equals(localName) ? b : a;
        return Optional.ofNullable(measuredNanos.get(peer)).map(Duration::ofNanos);
      }
      return Vivaldi.rtt(coordinates, a, b);
    }
  }

  private record Cached(Distances distances, long readNanos) {}

  private final String localName;
  private final Supplier<CompletableFuture<Distances>> source;
  private final LongSupplier nanoTime;
  private final AtomicBoolean reading = new AtomicBoolean();

  private volatile @Nullable Cached last;

  EstimatedRoundTrips(
      String localName, Supplier<CompletableFuture<Distances>> source, LongSupplier nanoTime) {
    this.localName = localName;
    this.source = source;
    this.nanoTime = nanoTime;
  }

  /** Returns the estimated round-trip times from the given member to other nodes. */
  RoundTrips from(String member) {
    // Prefetch the data, because the caller will need it soon.
    refresh();
    return node -> seconds(member, node);
  }

  private double seconds(String a, String b) {
    refresh();
    return distances().between(a, b, localName).map(rtt -> rtt.toNanos() / 1e9).orElse(Double.NaN);
  }

  private Distances distances() {
    Cached known = last;
    return known == null ? Distances.NONE : known.distances;
  }

  /** Reads the data again if it is stale and no read is pending. */
  private void refresh() {
    Cached known = last;
    boolean fresh = known != null && nanoTime.getAsLong() - known.readNanos < FRESH_NANOS;
    if (!fresh && reading.compareAndSet(false, true)) {
      Futures.attempt(source).whenComplete(this::onRead);
    }
  }

  /**
   * Caches the data. If the read failed, as it does once the node is closed, the previous data is
   * kept.
   */
  private void onRead(@Nullable Distances read, @Nullable Throwable failure) {
    last = new Cached(read == null ? distances() : read, nanoTime.getAsLong());
    reading.set(false);
  }
}
