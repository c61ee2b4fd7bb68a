package io.paceline.simulator;

import io.paceline.catalog.Transport;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.StreamId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates the links between the nodes. The network delays, drops, duplicates and reorders
 * packets, carries streams, and enforces partitions. Not thread-safe.
 *
 * <p>Every link has its own minimum delay, fixed by the seed, so that some pairs are always closer
 * than others. Streams never lose or reorder data. As with TCP, a lost segment only causes a delay.
 */
final class VirtualNetwork {
  private static final long REORDER_FACTOR = 10;
  private static final long MIN_REORDER_NANOS = 1_000_000;
  private static final long RETRANSMIT_NANOS = 200_000_000;
  private static final int MAX_RETRANSMITS = 6;
  private static final List<VirtualStream.BreakPoint> BREAKS =
      List.of(
          VirtualStream.BreakPoint.BEFORE_REQUEST,
          VirtualStream.BreakPoint.AFTER_REQUEST,
          VirtualStream.BreakPoint.BEFORE_REPLY);

  private final Simulation simulation;
  private final SeededRandom random;
  private final Wire wire;
  private final long linkSalt;
  private final Map<PeerAddress, VirtualNode> byAddress =
      // Never iterate over this map, because its order is nondeterministic.
      new HashMap<>();
  private final Reachability reachability = new Reachability();
  private final List<Traffic> meters = new ArrayList<>();

  private NetworkOptions options;
  private long minDelayNanos;
  private long delayMeanNanos;

  VirtualNetwork(Simulation simulation, SeededRandom random, Wire wire, NetworkOptions options) {
    this.simulation = simulation;
    this.random = random;
    this.wire = wire;
    this.linkSalt = random.nextLong();
    this.options = options;
    use(options);
  }

  void use(NetworkOptions newOptions) {
    options = newOptions;
    minDelayNanos = newOptions.minDelay().toNanos();
    delayMeanNanos = newOptions.delayMean().toNanos();
  }

  NetworkOptions options() {
    return options;
  }

  Reachability reachability() {
    return reachability;
  }

  List<Traffic> meters() {
    return meters;
  }

  Wire wire() {
    return wire;
  }

  void attach(VirtualNode node) {
    byAddress.put(node.address(), node);
  }

  /** Disconnects a node, unless another node has already taken its address. */
  void detach(VirtualNode node) {
    byAddress.remove(node.address(), node);
  }

  /** Sends one packet, which may be delayed, duplicated or lost. */
  void send(VirtualNode from, PeerAddress address, List<Message> parts, boolean checksum) {
    meters.forEach(meter -> meter.onPacket(from, parts));
    VirtualNode to = byAddress.get(address);
    if (to == null || !reachability.connects(from.index(), to.index(), Transport.UDP)) {
      return;
    }
    if (random.happens(options.loss())) {
      return;
    }
    List<Message> read = wire.packet(parts, checksum);
    deliver(from, to, read);
    if (random.happens(options.duplication())) {
      deliver(from, to, read);
    }
  }

  /** Opens a stream to the node at the given address. */
  VirtualStream stream(VirtualNode from, StreamId id, PeerAddress to) {
    VirtualStream.BreakPoint breaks = VirtualStream.BreakPoint.NOWHERE;
    if (random.happens(options.streamFailure())) {
      breaks = BREAKS.get(random.nextInt(BREAKS.size()));
    }
    return new VirtualStream(simulation, random, from, id, byAddress.get(to), breaks);
  }

  /**
   * Returns the transit time of a TCP segment, including retransmissions.
   *
   * @return a negative value if the segment never arrives
   */
  long segmentNanos(VirtualNode from, VirtualNode to) {
    if (!reachability.connects(from.index(), to.index(), Transport.TCP)) {
      return -1;
    }
    long waited = 0;
    long timeout = RETRANSMIT_NANOS;
    for (int i = 0; random.happens(options.loss()); i++) {
      if (i == MAX_RETRANSMITS) {
        return -1;
      }
      waited += timeout;
      timeout *= 2;
    }
    return waited + delay(from, to);
  }

  private void deliver(VirtualNode from, VirtualNode to, List<Message> parts) {
    long arrival = simulation.nowNanos() + delay(from, to);
    if (random.happens(options.reorder())) {
      arrival += random.exponential(MIN_REORDER_NANOS + REORDER_FACTOR * delayMeanNanos);
    }
    arrival = reachability.arrival(from.index(), to.index(), arrival);
    simulation.at(arrival, new Datagram(from, to, parts));
  }

  private long delay(VirtualNode from, VirtualNode to) {
    long delay = minDelayNanos + random.exponential(delayMeanNanos);
    if (minDelayNanos > 0) {
      // The formula is symmetric so that both directions get the same base delay.
      long link = (long) from.index() * to.index() + from.index() + to.index();
      delay += (SeededRandom.mix(linkSalt ^ link) >>> 1) % minDelayNanos;
    }
    return delay + from.distanceNanos() + to.distanceNanos();
  }

  /** A packet in flight. */
  final class Datagram extends ScheduledEvent implements Runnable {
    private final VirtualNode from;
    private final VirtualNode to;
    private final List<Message> parts;

    private Datagram(VirtualNode from, VirtualNode to, List<Message> parts) {
      this.from = from;
      this.to = to;
      this.parts = parts;
    }

    @Override
    void fire() {
      if (to.isUp()) {
        to.whenAwake(this);
      }
    }

    /** Delivers the packet to the receiver's engine. */
    @Override
    public void run() {
      simulation.trace().arrival(simulation.nowNanos(), from, to, "packet", parts);
      to.process().onPacket(from.address(), parts);
    }
  }
}
