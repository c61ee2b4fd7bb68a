package io.paceline.gossip.serf;

import io.paceline.gossip.message.Coordinate;
import io.paceline.gossip.message.Vector;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The local member's network coordinate, moved a little by each round trip that was measured, until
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
  private static final double[] NO_VECTOR = new double[DIMENSIONS];

  /** The initial coordinate of every member, and the point that gravity pulls toward. */
  static final Coordinate ORIGIN =
      new Coordinate(Vector.of(new double[DIMENSIONS]), ERROR_MAX, 0, HEIGHT_MIN);

  private final RandomGenerator random;
  private final double[] adjustments = new double[ADJUSTMENT_WINDOW];
  private int adjustmentIndex;

  /** The latest round trips to one peer. */
  private static final class Peer {
    private int samples;
    private double last;
    private double second;
    private double third;

    /** Records a round trip, and returns the median of the last three. */
    double measured(double rtt) {
      third = second;
      second = last;
      last = rtt;
      samples++;
      return switch (samples) {
        case 1 -> last;
        case 2 -> Math.max(last, second);
        default -> {
          samples = 3;
          double lower = Math.min(last, second);
          yield Math.max(lower, Math.min(Math.max(last, second), third));
        }
      };
    }
  }

  private final Map<String, Peer> peers = new HashMap<>();

  // The components of the local coordinate, which changes with every ack and is rarely read.
  private final double[] vector = new double[DIMENSIONS];
  private double error = ERROR_MAX;
  private double adjustment;
  private double height = HEIGHT_MIN;
  private @Nullable Coordinate coordinate;

  Vivaldi(RandomGenerator random) {
    this.random = random;
  }

  Coordinate coordinate() {
    if (coordinate == null) {
      coordinate = new Coordinate(Vector.of(vector), error, adjustment, height);
    }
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
    Peer known = peers.computeIfAbsent(peer, name -> new Peer());
    double rtt = known.measured(measured);
    coordinate = null;
    updateVivaldi(other, Math.max(rtt, ZERO));
    updateAdjustment(rtt - rawDistanceSeconds(other));
    updateGravity();
    if (!isPlausible(coordinate())) {
      reset(); // peers would ignore it
    }
    return true;
  }

  /**
   * Applies the spring force between this node and the peer, in proportion to the estimation error.
   */
  private void updateVivaldi(Coordinate other, double rtt) {
    double distance = distanceSeconds(other);
    double wrongness = Math.abs(distance - rtt) / rtt;
    double weight = error / Math.max(error + other.error(), ZERO);
    error = Math.min(ERROR_MAX, CE * weight * wrongness + error * (1 - CE * weight));
    move(CC * weight * (rtt - distance), other);
  }

  private void updateAdjustment(double wrongBySeconds) {
    adjustments[adjustmentIndex] = wrongBySeconds;
    adjustmentIndex = (adjustmentIndex + 1) % ADJUSTMENT_WINDOW;
    double sum = 0;
    for (double each : adjustments) {
      sum += each;
    }
    adjustment = sum / (2.0 * ADJUSTMENT_WINDOW);
  }

  /** Keeps the whole cluster from drifting away; negligible near the origin. */
  private void updateGravity() {
    double share = distanceSeconds(ORIGIN) / GRAVITY_RHO;
    move(-share * share, ORIGIN);
  }

  /** Applies a force that pushes the local coordinate away from another one. */
  private void move(double force, Coordinate other) {
    double distance = euclidean(vector, other.vector());
    if (distance > ZERO) {
      height = Math.max(HEIGHT_MIN, (height + other.height()) * force / distance + height);
      double share = force / distance;
      for (int i = 0; i < DIMENSIONS; i++) {
        vector[i] += (vector[i] - other.vector().at(i)) * share;
      }
    } else {
      moveAnywhere(force);
    }
  }

  private void moveAnywhere(double force) {
    double[] direction = randomDirection();
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] += direction[i] * force;
    }
  }

  /** Returns a random direction, so that two members at the same point move apart. */
  private double[] randomDirection() {
    double[] direction = new double[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      direction[i] = random.nextDouble() - 0.5;
    }
    double magnitude = euclidean(direction, ORIGIN.vector());
    if (magnitude <= ZERO) {
      Arrays.fill(direction, 0);
      direction[0] = 1;
      return direction;
    }
    for (int i = 0; i < DIMENSIONS; i++) {
      direction[i] *= 1 / magnitude;
    }
    return direction;
  }

  private void reset() {
    Arrays.fill(vector, 0);
    error = ERROR_MAX;
    adjustment = 0;
    height = HEIGHT_MIN;
    coordinate = null;
    Arrays.fill(adjustments, 0);
    adjustmentIndex = 0;
  }

  private double distanceSeconds(Coordinate other) {
    return distanceSeconds(vector, height, adjustment, other);
  }

  private double rawDistanceSeconds(Coordinate other) {
    return rawDistanceSeconds(vector, height, other);
  }

  /** Returns the estimated round trip between two valid coordinates, in seconds. */
  public static double distanceSeconds(Coordinate a, Coordinate b) {
    return distanceSeconds(a.vector().toArray(), a.height(), a.adjustment(), b);
  }

  private static double distanceSeconds(
      double[] vector, double height, double adjustment, Coordinate other) {
    double raw = rawDistanceSeconds(vector, height, other);
    double adjusted = raw + adjustment + other.adjustment();
    return adjusted > 0 ? adjusted : raw;
  }

  private static double rawDistanceSeconds(double[] vector, double height, Coordinate other) {
    return euclidean(vector, other.vector()) + height + other.height();
  }

  /**
   * Returns whether real round trips can explain a coordinate. An implausible one would displace
   * the local coordinate for hours.
   */
  private static boolean isPlausible(Coordinate coordinate) {
    return isValid(coordinate)
        && coordinate.error() >= 0
        && coordinate.height() >= 0
        && Math.abs(coordinate.adjustment()) <= RTT_SECONDS_MAX
        && rawDistanceSeconds(NO_VECTOR, 0, coordinate) <= RTT_SECONDS_MAX;
  }

  /** Returns whether a coordinate has our dimensions and only finite numbers. */
  static boolean isValid(Coordinate coordinate) {
    return coordinate.vector().size() == DIMENSIONS
        && coordinate.vector().isFinite()
        && Double.isFinite(coordinate.error())
        && Double.isFinite(coordinate.adjustment())
        && Double.isFinite(coordinate.height());
  }

  private static double euclidean(double[] a, Vector b) {
    double squares = 0;
    for (int i = 0; i < DIMENSIONS; i++) {
      double difference = a[i] - b.at(i);
      squares += difference * difference;
    }
    return Math.sqrt(squares);
  }
}
