package io.paceline.simulator.scale;

import io.paceline.simulator.Simulation;
import io.paceline.simulator.Traffic;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * What one member sends and computes in one virtual second, on average.
 *
 * @param bytes without compression, but with the headers of IPv4, UDP and TCP
 * @param cpuMicros of the simulation's thread: with the virtual network, without garbage collection
 */
record Cost(double packets, double bytes, double cpuMicros) {
  private static final int PACKET_HEADER_BYTES = 28;

  /** TCP segments without payload: handshake, teardown and acknowledgements. */
  private static final int STREAM_MESSAGE_HEADER_BYTES = 8 * 40;

  /** Runs the simulation for the duration. */
  static Cost measure(Simulation simulation, Traffic traffic, int members, Duration duration) {
    Cost before = total(traffic);
    simulation.run(duration);
    Cost after = total(traffic);
    double memberSeconds = (double) members * duration.toSeconds();
    return new Cost(
        (after.packets - before.packets) / memberSeconds,
        (after.bytes - before.bytes) / memberSeconds,
        (after.cpuMicros - before.cpuMicros) / memberSeconds);
  }

  private static Cost total(Traffic traffic) {
    long headers =
        traffic.packets() * PACKET_HEADER_BYTES
            + traffic.streamMessages() * STREAM_MESSAGE_HEADER_BYTES;
    return new Cost(
        (double) traffic.packets(),
        (double) (traffic.bytes() + headers),
        ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e3);
  }
}
