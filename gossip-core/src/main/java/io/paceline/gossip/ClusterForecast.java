package io.paceline.gossip;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.catalog.ReplicationConfig;
import io.paceline.gossip.engine.LayeredEngine;
import io.paceline.gossip.message.Ack;
import io.paceline.gossip.message.Coordinate;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.Ping;
import io.paceline.gossip.message.PushPull;
import io.paceline.gossip.message.PushPullNode;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.message.Vector;
import io.paceline.gossip.message.Versions;
import io.paceline.gossip.swim.SwimConfig;
import io.paceline.gossip.swim.SwimMath;
import io.paceline.gossip.wire.IpOverhead;
import io.paceline.gossip.wire.PacketCodec;
import io.paceline.gossip.wire.SerfCodec;
import io.paceline.gossip.wire.StreamCodec;
import io.paceline.gossip.wire.WireOptions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The expected timing and traffic of a cluster on a healthy network. It is computed from the
 * configuration, with the node's own formulas and encoding. The simulator's {@code ForecastTest}
 * and {@code DetectionTimeTest} compare it with measurements. Immutable.
 */
public final class ClusterForecast {
  /**
   * Probe intervals from a crash until the first probe of the crashed member: median and 95th
   * percentile, from simulation. The cluster size hardly matters: the member that has been silent
   * longest is probed next, so each contact with an alive member postpones a probe of that member.
   */
  private static final double FIRST_PROBE_HALF = 0.6;

  private static final double FIRST_PROBE_95 = 1.6;

  /** Gossip intervals that a join saves because the first hops do not wait, from simulation. */
  private static final double HEAD_START_INTERVALS = 0.75;

  /** In larger clusters a join takes hardly longer: peers forward it without a ping (ADR 56). */
  private static final int JOIN_PLATEAU_MEMBERS = 128;

  /** The size of a digest when replicas are equal; docs/catalog.md has the measurement. */
  private static final int DIGEST_BYTES = 296;

  private final int members;
  private final Duration failureKnownMedian;
  private final Duration failureKnown95;
  private final Duration membershipBroadcasts;
  private final Duration serviceBroadcasts;
  private final double packetsPerSecond;
  private final double bytesPerSecond;

  private ClusterForecast(
      int members,
      Duration failureKnownMedian,
      Duration failureKnown95,
      Duration membershipBroadcasts,
      Duration serviceBroadcasts,
      double packetsPerSecond,
      double bytesPerSecond) {
    this.members = members;
    this.failureKnownMedian = failureKnownMedian;
    this.failureKnown95 = failureKnown95;
    this.membershipBroadcasts = membershipBroadcasts;
    this.serviceBroadcasts = serviceBroadcasts;
    this.packetsPerSecond = packetsPerSecond;
    this.bytesPerSecond = bytesPerSecond;
  }

  /** The cluster size, including this node. */
  public int members() {
    return members;
  }

  /** Median time until all members know of a crash. */
  public Duration failureKnownMedian() {
    return failureKnownMedian;
  }

  /** 95th percentile of the time until all members know of a crash. */
  public Duration failureKnown95() {
    return failureKnown95;
  }

  /** Median time until all members know of a join; a leave or a tag change spreads the same way. */
  public Duration membershipBroadcasts() {
    return membershipBroadcasts;
  }

  /** Time until all members know of a registration, excluding network delay. */
  public Duration serviceBroadcasts() {
    return serviceBroadcasts;
  }

  /** Packets sent by an idle member; it receives as many. */
  public double packetsPerSecond() {
    return packetsPerSecond;
  }

  /**
   * Uncompressed bytes sent by an idle member in packets and streams, including UDP, TCP and IPv4
   * headers.
   */
  public double bytesPerSecond() {
    return bytesPerSecond;
  }

  /**
   * The forecast for a cluster in which all members have this configuration.
   *
   * @throws IllegalArgumentException if there are fewer than two members
   */
  public static ClusterForecast of(GossipConfig config, int members) {
    if (members < 2) {
      throw new IllegalArgumentException("members (" + members + ") must be at least 2");
    }
    SwimConfig swim = config.tuning().swim();
    ReplicationConfig catalog = ReplicationConfig.DEFAULT;
    double probes = 1 / seconds(swim.probe().interval());
    // A digest is piggybacked on a ping or an ack if these are frequent enough.
    double digests = 1 / seconds(catalog.digestInterval());
    double packets = 2 * probes + Math.max(0, digests - probes);
    double exchanges =
        1e9 / SwimMath.pushPullIntervalNanos(swim.pushPull().interval().toNanos(), members);
    return new ClusterForecast(
        members,
        failureKnown(swim, members, FIRST_PROBE_HALF),
        failureKnown(swim, members, FIRST_PROBE_95),
        membershipBroadcasts(swim, members),
        serviceBroadcasts(catalog, members),
        packets,
        probes * probeBytes(config)
            + digests * DIGEST_BYTES
            + 2 * exchanges * stateBytes(config, members)
            + IpOverhead.bytes(packets, 2 * exchanges));
  }

  /**
   * The suspicion starts one probe interval after the first probe. Peers confirm it within the
   * minimum suspicion timeout, so that timeout applies. By then all members know of the suspicion.
   */
  private static Duration failureKnown(SwimConfig swim, int members, double firstProbeIntervals) {
    long interval = swim.probe().interval().toNanos();
    long suspicion = SwimMath.suspicionMinNanos(swim.suspicion().multiplier(), members, interval);
    return Duration.ofNanos((long) ((firstProbeIntervals + 1) * interval) + suspicion);
  }

  /** In each gossip interval, every member that has the broadcast sends it to random peers. */
  private static Duration membershipBroadcasts(SwimConfig swim, int members) {
    double intervals =
        Math.log(Math.min(members, JOIN_PLATEAU_MEMBERS)) / Math.log(swim.gossip().nodes() + 1)
            - HEAD_START_INTERVALS;
    return Duration.ofNanos((long) (Math.max(0, intervals) * swim.gossip().interval().toNanos()));
  }

  /** The first round takes only the network delay; each retransmission reaches most of the rest. */
  private static Duration serviceBroadcasts(ReplicationConfig catalog, int members) {
    double missed = 0.5;
    for (int i = 0; i < 50; i++) { // fraction not reached: e^(-fanOut × (1 - missed))
      missed = Math.exp(-catalog.fanOut() * (1 - missed));
    }
    int repetitions = 0;
    for (double unaware = missed * members; unaware >= 0.5; repetitions++) {
      unaware *= Math.exp(-catalog.fanOut());
    }
    return repetitions <= catalog.retransmits()
        ? catalog.retransmitInterval().multipliedBy(repetitions)
        : catalog.digestInterval();
  }

  /** One outgoing ping, and one ack for a peer's ping. */
  private static int probeBytes(GossipConfig config) {
    Coordinate somewhere = new Coordinate(Vector.of(new double[8]), 1, 0, 0);
    return packetBytes(config, new Ping(1, config.name(), config.name(), address(config)))
        + packetBytes(config, new Ack(1, SerfCodec.encodeCoordinate(somewhere)));
  }

  private static int packetBytes(GossipConfig config, Message message) {
    return new PacketCodec(wire(config)).encode(List.of(message), false).length;
  }

  private static int stateBytes(GossipConfig config, int members) {
    Bytes tags = LayeredEngine.meta(config.tags());
    PushPullNode like =
        new PushPullNode(config.name(), address(config), tags, 1, SwimState.ALIVE, Versions.SERF);
    PushPull state = new PushPull(false, Collections.nCopies(members, like), Bytes.EMPTY);
    int statusBytes = config.name().length() + 2; // Serf's state: the name and a small Lamport time
    return new StreamCodec(wire(config)).encode(state, true).length + members * statusBytes;
  }

  private static WireOptions wire(GossipConfig config) {
    return WireOptions.plain().withCompress(false).withLabel(config.settings().label);
  }

  private static PeerAddress address(GossipConfig config) {
    return PeerAddress.of(config.bind());
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }
}
