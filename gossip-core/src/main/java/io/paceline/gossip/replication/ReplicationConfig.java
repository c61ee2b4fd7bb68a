package io.paceline.gossip.replication;

import io.paceline.common.memory.HeapShare;
import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.DisplayText;
import java.time.Duration;

/**
 * Settings for the catalog's broadcasts, anti-entropy and limits.
 *
 * @param digestInterval how often a random member's digest is compared with ours, 1 to 5 s. Raising
 *     it saves about 300 bytes per exchange and lengthens the repair of a change that every
 *     broadcast missed
 * @param fanOut how many random members a change is sent to immediately, by each member on first
 *     receipt. With 3, this first round reaches 94 % of the members
 * @param retransmits how many more times a change is sent to as many members
 * @param retransmitInterval the time between rounds of retransmissions; one round may send a change
 *     several times
 * @param broadcastBytesPerSecond retransmission pauses while broadcasts exceed this rate; the first
 *     round never does
 * @param packetBytesMax largest body sent as a datagram. Larger ones are sent on a stream
 * @param epochHold how long the first publication waits for a peer to tell which epochs of the
 *     local node it has seen
 * @param tombstoneKeep for how long a removal is remembered. A member that was unreachable for
 *     longer gets the whole log instead of the difference
 * @param downKeep for how long the log of a dead or left member is kept, hidden, so that a healed
 *     partition needs no transfer
 * @param ownerRecordsMax services that one member may own
 * @param ownerBytesMax bytes that the records of one member may take on the wire
 * @param replicasHeapMax memory for the logs of all other members; one gets at most half of it
 * @param localHeapMax memory for the local log
 */
public record ReplicationConfig(
    Duration digestInterval,
    int fanOut,
    int retransmits,
    Duration retransmitInterval,
    int broadcastBytesPerSecond,
    int packetBytesMax,
    Duration epochHold,
    Duration tombstoneKeep,
    Duration downKeep,
    int ownerRecordsMax,
    int ownerBytesMax,
    long replicasHeapMax,
    long localHeapMax) {
  private static final Duration DIGEST_INTERVAL_MIN = Duration.ofSeconds(1);
  private static final Duration DIGEST_INTERVAL_MAX = Duration.ofSeconds(5);

  /** Defaults for one datacenter. Declared after the constants that validation needs. */
  public static final ReplicationConfig DEFAULT =
      new ReplicationConfig(
          Duration.ofSeconds(2),
          3,
          2,
          Duration.ofMillis(100),
          64 << 10,
          1_300,
          Duration.ofSeconds(1),
          Duration.ofMinutes(10),
          Duration.ofHours(1),
          10_000,
          16 << 20,
          HeapShare.REPLICAS.bytes(),
          HeapShare.REGISTRATIONS.bytes() / 2); // the registry has a copy

  public ReplicationConfig {
    if (digestInterval.compareTo(DIGEST_INTERVAL_MIN) < 0
        || digestInterval.compareTo(DIGEST_INTERVAL_MAX) > 0) {
      throw new IllegalArgumentException(
          "digest interval (" + DisplayText.of(digestInterval) + ") must be 1 s to 5 s");
    }
    require("fan-out", fanOut, 1, 16);
    require("retransmits", retransmits, 0, 16);
    require("broadcast bytes per second", broadcastBytesPerSecond, 0, Integer.MAX_VALUE);
    require("packet bytes", packetBytesMax, 512, 65_000);
    require("records per owner", ownerRecordsMax, 1, 1_000_000);
    // a whole log travels as one reliable user message, of which memberlist takes 20 MiB
    require("bytes per owner", ownerBytesMax, 8 << 10, 16 << 20);
    require("memory of replicas", replicasHeapMax, 1, Long.MAX_VALUE);
    require("memory of the local log", localHeapMax, 1, Long.MAX_VALUE);
    Arguments.positive("retransmit interval", retransmitInterval);
    Arguments.positive("epoch hold", epochHold);
    Arguments.positive("tombstone retention", tombstoneKeep);
    Arguments.positive("log retention for dead and left members", downKeep);
  }

  private static void require(String what, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(what + " (" + value + ") must be " + min + " to " + max);
    }
  }
}
