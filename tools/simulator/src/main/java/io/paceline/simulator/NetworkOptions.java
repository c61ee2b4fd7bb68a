package io.paceline.simulator;

import java.time.Duration;

/**
 * The virtual network's baseline behavior, before any faults are injected.
 *
 * @param minDelay the minimum packet delay; each link's base delay is between one and two times
 *     this value
 * @param delayMean the mean of an additional, exponentially distributed delay
 * @param loss the probability that a packet is lost
 * @param duplication the probability that a packet arrives twice
 * @param reorder the probability that a packet is delayed enough to arrive out of order
 * @param streamFailure the probability that a stream fails partway through
 */
public record NetworkOptions(
    Duration minDelay,
    Duration delayMean,
    double loss,
    double duplication,
    double reorder,
    double streamFailure) {

  public NetworkOptions {
    if (minDelay.isNegative() || delayMean.isNegative()) {
      throw new IllegalArgumentException("delays must not be negative");
    }
    requireProbability("loss", loss);
    requireProbability("duplication", duplication);
    requireProbability("reorder", reorder);
    requireProbability("stream failure", streamFailure);
  }

  /** Returns a lossless datacenter network with 0.2 to 1 ms of latency. */
  public static NetworkOptions calm() {
    return new NetworkOptions(Duration.ofNanos(200_000), Duration.ofNanos(300_000), 0, 0, 0, 0);
  }

  public NetworkOptions withLoss(double value) {
    return new NetworkOptions(minDelay, delayMean, value, duplication, reorder, streamFailure);
  }

  public NetworkOptions withDelay(Duration min, Duration mean) {
    return new NetworkOptions(min, mean, loss, duplication, reorder, streamFailure);
  }

  /** Returns whether packet loss and stream failures are both disabled. */
  boolean isLossless() {
    return loss == 0 && streamFailure == 0;
  }

  private static void requireProbability(String what, double value) {
    if (!(value >= 0 && value <= 1)) {
      throw new IllegalArgumentException(what + " (" + value + ") must be 0 to 1");
    }
  }
}
