package io.paceline.gossip.internal.serf;

import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.message.Vector;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Computes the local member's network coordinate. Each round-trip time sample nudges the
 * coordinate, until the distances between coordinates predict round-trip times. Not thread-safe.
 *
 * <p>The algorithm is Vivaldi with height vectors [1]. It is stabilized by a median filter over
 * each peer's recent samples and by gravity toward the origin [2]. An adjustment term accounts for
 * latency that a Euclidean space cannot model [3]. The constants match Serf's, because all members
 * of a cluster must use the same parameters.
 *
 * <ol>
 *   <li>Dabek, Cox, Kaashoek, Morris: Vivaldi, a Decentralized Network Coordinate System (2004).
 *   <li>Ledlie, Gardner, Seltzer: Network Coordinates in the Wild (2007).
 *   <li>Lee, Guha, Lu, Rejaie: On Suitability of Euclidean Embedding for Internet Hosts (2006).
 * </ol>
 */
public final class Vivaldi {
  static final int DIMENSIONS = 8;

  private static final double MAX_ERROR = 1.5;
  private static final double MIN_HEIGHT = 1e-5;
  private static final double CE = 0.25;
  private static final double CC = 0.25;
  private static final double GRAVITY_RHO = 150;
  private static final double ZERO = 1e-6;
  private static final double MAX_RTT_SECONDS = 10;
  private static final int ADJUSTMENT_WINDOW = 20;
  private static final int FILTER_SAMPLES = 3;

  /** The initial coordinate of every member, and the point that gravity pulls toward. */
  static final Coordinate ORIGIN =
      new Coordinate(Vector.of(new double[DIMENSIONS]), MAX_ERROR, 0, MIN_HEIGHT);

  private final RandomGenerator random;
  private final double[] adjustments = new double[ADJUSTMENT_WINDOW];
  private int adjustmentIndex;

  /** The most recent round-trip times for each peer, in seconds, oldest first. */
  private final Map<String, double[]> peers = new HashMap<>();

  private Coordinate coordinate = ORIGIN;

  Vivaldi(RandomGenerator random) {
    this.random = random;
  }

  Coordinate coordinate() {
    return coordinate;
  }

  /** Discards the samples for a departed peer. */
  void forget(String peer) {
    peers.remove(peer);
  }

  /**
   * Updates the local coordinate with a round-trip time sample.
   *
   * @return false if the sample was ignored because the peer's coordinate or the round-trip time is
   *     implausible
   */
  boolean update(String peer, Coordinate other, long rttNanos) {
    double measured = rttNanos / 1e9;
    if (!isPlausible(other) || measured < 0 || measured > MAX_RTT_SECONDS) {
      return false;
    }
    double rtt = median(peer, measured);
    updateVivaldi(other, Math.max(rtt, ZERO));
    updateAdjustment(rtt - rawDistanceSeconds(coordinate, other));
    updateGravity();
    if (!isPlausible(coordinate())) {
      // Start over from the origin, because peers would ignore an implausible coordinate.
      reset();
    }
    return true;
  }

  /** Records a round-trip time and returns the median of the peer's recent samples. */
  private double median(String peer, double rtt) {
    double[] earlier = peers.getOrDefault(peer, new double[0]);
    double[] samples =
        Arrays.copyOfRange(earlier, earlier.length == FILTER_SAMPLES ? 1 : 0, earlier.length + 1);
    samples[samples.length - 1] = rtt;
    peers.put(peer, samples.clone());
    Arrays.sort(samples);
    return samples[samples.length / 2];
  }

  /**
   * Applies the spring force between this node and the peer, in proportion to the estimation error.
   */
  private void updateVivaldi(Coordinate other, double rtt) {
    double error = coordinate.error();
    double distance = distanceSeconds(coordinate, other);
    double wrongness = Math.abs(distance - rtt) / rtt;
    double weight = error / Math.max(error + other.error(), ZERO);
    error = Math.min(MAX_ERROR, CE * weight * wrongness + error * (1 - CE * weight));
    move(CC * weight * (rtt - distance), other, error);
  }

  private void updateAdjustment(double wrongBySeconds) {
    adjustments[adjustmentIndex] = wrongBySeconds;
    adjustmentIndex = (adjustmentIndex + 1) % ADJUSTMENT_WINDOW;
    double sum = 0;
    for (double each : adjustments) {
      sum += each;
    }
    double adjustment = sum / (2.0 * ADJUSTMENT_WINDOW);
    coordinate =
        new Coordinate(coordinate.vector(), coordinate.error(), adjustment, coordinate.height());
  }

  /**
   * Pulls the coordinate toward the origin, so that the cluster as a whole does not drift. The pull
   * is negligible near the origin.
   */
  private void updateGravity() {
    double share = distanceSeconds(coordinate, ORIGIN) / GRAVITY_RHO;
    move(-share * share, ORIGIN, coordinate.error());
  }

  /**
   * Pushes the local coordinate away from {@code other} with the given force and updates the local
   * error estimate.
   */
  private void move(double force, Coordinate other, double error) {
    double[] vector = coordinate.vector().toArray();
    double height = coordinate.height();
    double distance = euclidean(coordinate.vector(), other.vector());
    if (distance > ZERO) {
      height = Math.max(MIN_HEIGHT, (height + other.height()) * force / distance + height);
      double share = force / distance;
      for (int i = 0; i < DIMENSIONS; i++) {
        vector[i] += (vector[i] - other.vector().at(i)) * share;
      }
    } else {
      double[] direction = randomDirection();
      Arrays.setAll(vector, i -> vector[i] + direction[i] * force);
    }
    coordinate = new Coordinate(Vector.of(vector), error, coordinate.adjustment(), height);
  }

  /** Returns a random unit vector, used to separate two members that have the same position. */
  private double[] randomDirection() {
    double[] direction = new double[DIMENSIONS];
    Arrays.setAll(direction, i -> random.nextDouble() - 0.5);
    double magnitude = euclidean(Vector.of(direction), ORIGIN.vector());
    if (magnitude <= ZERO) {
      Arrays.fill(direction, 0);
      direction[0] = 1;
      return direction;
    }
    Arrays.setAll(direction, i -> direction[i] * (1 / magnitude));
    return direction;
  }

  private void reset() {
    coordinate = ORIGIN;
    Arrays.fill(adjustments, 0);
    adjustmentIndex = 0;
  }

  /**
   * Returns the estimated round-trip time between two members, or empty if either has no
   * coordinate.
   */
  public static Optional<Duration> rtt(Map<String, Coordinate> coordinates, String a, String b) {
    Coordinate from = coordinates.get(a);
    Coordinate to = coordinates.get(b);
    return from == null || to == null
        ? Optional.empty()
        : Optional.of(Duration.ofNanos((long) (distanceSeconds(from, to) * 1e9)));
  }

  /** Returns the estimated round-trip time between two valid coordinates, in seconds. */
  public static double distanceSeconds(Coordinate a, Coordinate b) {
    double raw = rawDistanceSeconds(a, b);
    double adjusted = raw + a.adjustment() + b.adjustment();
    return adjusted > 0 ? adjusted : raw;
  }

  private static double rawDistanceSeconds(Coordinate a, Coordinate b) {
    return euclidean(a.vector(), b.vector()) + a.height() + b.height();
  }

  /**
   * Returns whether a coordinate is consistent with realistic round-trip times. Accepting an
   * implausible coordinate would skew the local one for hours. NaN values are rejected because they
   * fail every comparison.
   */
  private static boolean isPlausible(Coordinate coordinate) {
    return coordinate.vector().size() == DIMENSIONS
        && Double.isFinite(coordinate.error())
        && coordinate.error() >= 0
        && coordinate.height() >= 0
        && Math.abs(coordinate.adjustment()) <= MAX_RTT_SECONDS
        && euclidean(ORIGIN.vector(), coordinate.vector()) + coordinate.height() <= MAX_RTT_SECONDS;
  }

  private static double euclidean(Vector a, Vector b) {
    double squares = 0;
    for (int i = 0; i < DIMENSIONS; i++) {
      double difference = a.at(i) - b.at(i);
      squares += difference * difference;
    }
    return Math.sqrt(squares);
  }
}
