package io.paceline.gossip.serf;

import io.paceline.gossip.message.Coordinate;
import io.paceline.gossip.message.Vector;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The local member's network coordinate. Each measured round trip moves it a little, until
 * distances between coordinates predict round trips. Not thread-safe.
 *
 * <p>The algorithm is Vivaldi with a height [1], stabilized by a median filter over the last
 * samples of each peer and by gravity towards the origin [2], and with an adjustment term for what
 * a Euclidean space cannot express [3]. The constants are Serf's, because all members of a cluster
 * must move by the same rules.
 *
 * <ol>
 *   <li>Dabek, Cox, Kaashoek, Morris: Vivaldi, a Decentralized Network Coordinate System (2004).
 *   <li>Ledlie, Gardner, Seltzer: Network Coordinates in the Wild (2007).
 *   <li>Lee, Guha, Lu, Rejaie: On Suitability of Euclidean Embedding for Internet Hosts (2006).
 * </ol>
 */
public final class Vivaldi {
  static final int DIMENSIONS = 8;

  private static final double ERROR_MAX = 1.5;
  private static final double HEIGHT_MIN = 1e-5;
  private static final double CE = 0.25;
  private static final double CC = 0.25;
  private static final double GRAVITY_RHO = 150;
  private static final double ZERO = 1e-6;
  private static final double RTT_SECONDS_MAX = 10;
  private static final int ADJUSTMENT_WINDOW = 20;
  private static final int FILTER_SAMPLES = 3;

  /** The initial coordinate of every member, and the point that gravity pulls toward. */
  static final Coordinate ORIGIN =
      new Coordinate(Vector.of(new double[DIMENSIONS]), ERROR_MAX, 0, HEIGHT_MIN);

  private final RandomGenerator random;
  private final double[] adjustments = new double[ADJUSTMENT_WINDOW];
  private int adjustmentIndex;

  /** The latest round trips to each peer, in seconds, oldest first. */
  private final Map<String, double[]> peers = new HashMap<>();

  private Coordinate coordinate = ORIGIN;

  Vivaldi(RandomGenerator random) {
    this.random = random;
  }

  Coordinate coordinate() {
    return coordinate;
  }

  /** Forgets a peer that is gone. */
  void forget(String peer) {
    peers.remove(peer);
  }

  /**
   * Moves the local coordinate according to one measurement.
   *
   * @return false if the peer's coordinate or the round trip is implausible; nothing is changed
   */
  boolean update(String peer, Coordinate other, long rttNanos) {
    double measured = rttNanos / 1e9;
    if (!isPlausible(other) || measured < 0 || measured > RTT_SECONDS_MAX) {
      return false;
    }
    double rtt = median(peer, measured);
    updateVivaldi(other, Math.max(rtt, ZERO));
    updateAdjustment(rtt - rawDistanceSeconds(coordinate, other));
    updateGravity();
    if (!isPlausible(coordinate())) {
      reset(); // peers would ignore it
    }
    return true;
  }

  /** Records a round trip, and returns the median of the latest ones to this peer. */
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
    error = Math.min(ERROR_MAX, CE * weight * wrongness + error * (1 - CE * weight));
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

  /** Applies a force that pushes the local coordinate away from another one, and sets its error. */
  private void move(double force, Coordinate other, double error) {
    double[] vector = coordinate.vector().toArray();
    double height = coordinate.height();
    double distance = euclidean(coordinate.vector(), other.vector());
    if (distance > ZERO) {
      height = Math.max(HEIGHT_MIN, (height + other.height()) * force / distance + height);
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

  /** Returns a random direction, so that two members at the same point move apart. */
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

  /** Returns the estimated round trip between two members, or empty if one has no coordinate. */
  public static Optional<Duration> rtt(Map<String, Coordinate> coordinates, String a, String b) {
    Coordinate from = coordinates.get(a);
    Coordinate to = coordinates.get(b);
    return from == null || to == null
        ? Optional.empty()
        : Optional.of(Duration.ofNanos((long) (distanceSeconds(from, to) * 1e9)));
  }

  /** Returns the estimated round trip between two valid coordinates, in seconds. */
  public static double distanceSeconds(Coordinate a, Coordinate b) {
    double raw = rawDistanceSeconds(a, b);
    double adjusted = raw + a.adjustment() + b.adjustment();
    return adjusted > 0 ? adjusted : raw;
  }

  private static double rawDistanceSeconds(Coordinate a, Coordinate b) {
    return euclidean(a.vector(), b.vector()) + a.height() + b.height();
  }

  /**
   * Returns whether real round trips can explain a coordinate. An implausible one would displace
   * the local coordinate for hours. NaN fails each comparison.
   */
  private static boolean isPlausible(Coordinate coordinate) {
    return coordinate.vector().size() == DIMENSIONS
        && Double.isFinite(coordinate.error())
        && coordinate.error() >= 0
        && coordinate.height() >= 0
        && Math.abs(coordinate.adjustment()) <= RTT_SECONDS_MAX
        && euclidean(ORIGIN.vector(), coordinate.vector()) + coordinate.height() <= RTT_SECONDS_MAX;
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
