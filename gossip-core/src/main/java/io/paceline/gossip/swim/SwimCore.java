package io.paceline.gossip.swim;

import io.paceline.common.memory.HeapAccount;
import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.swim.SuspicionEvent.Kind;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state that all parts of one engine share, and the facts that they derive from it. */
final class SwimCore {
  private static final Logger LOG = LoggerFactory.getLogger(SwimCore.class);

  final String localName;
  final SwimConfig config;
  final RandomGenerator random;
  final MessageSizer sizer;
  final SwimOutbox out;
  final SwimDelegate delegate;
  final AdmissionPolicy admission;
  final MemberTable table;

  /**
   * The heap budget for members. The Serf layer does the accounting, because it retains members
   * longer.
   */
  final HeapAccount heap;

  final LocalHealth health;
  final SuspicionHistory suspicionHistory;
  final DeadlineQueue timers = new DeadlineQueue();
  final Counters<SwimCounter> counters = new Counters<>(SwimCounter.class);
  private final TokenBucket warnings = TokenBucket.onePer(Duration.ofSeconds(10));

  SwimCore(
      String localName,
      SwimConfig config,
      RandomGenerator random,
      MessageSizer sizer,
      SwimOutbox out,
      SwimDelegate delegate,
      AdmissionPolicy admission,
      HeapAccount heap) {
    this.localName = localName;
    this.config = config;
    this.random = random;
    this.sizer = sizer;
    this.out = out;
    this.delegate = delegate;
    this.admission = admission;
    this.heap = heap;
    this.table = new MemberTable(random);
    this.health = new LocalHealth(config.probe().healthMultiplierMax());
    this.suspicionHistory = new SuspicionHistory(table::isUp);
  }

  /** Logs that a limit was reached, at most every ten seconds. */
  void warn(long nowNanos, String message) {
    if (warnings.tryTake(nowNanos)) {
      LOG.warn(message);
    }
  }

  boolean isLocal(String name) {
    return localName.equals(name);
  }

  /**
   * Returns the cluster size that every formula uses as n. This is the number of alive or suspect
   * members, always including the local one. memberlist also counts dead and left members until it
   * forgets them. With that rule, after 3,000 short-lived members a crash took three times as long
   * to detect.
   */
  int clusterSize() {
    return table.up() + (table.isDown(localName) ? 1 : 0);
  }

  boolean isSmallCluster() {
    return clusterSize() <= SwimLimits.SMALL_CLUSTER_MAX;
  }

  /**
   * Decides at random whether to contact a peer that all members have a reason to contact, such as
   * a suspect. Only about {@value SwimLimits#SMALL_CLUSTER_MAX} members do so, because 10,000 would
   * flood the peer.
   */
  boolean drawsContact() {
    return isSmallCluster() || random.nextInt(clusterSize()) < SwimLimits.SMALL_CLUSTER_MAX;
  }

  /** Returns the address that the local member currently advertises. */
  PeerAddress localAddress() {
    return localMember().address();
  }

  SwimMember localMember() {
    SwimMember local = table.get(localName);
    if (local == null) {
      throw new IllegalStateException("not started");
    }
    return local;
  }

  /** Adds an entry to a member's suspicion history. */
  void note(long nowNanos, String member, Kind kind, long incarnation, String by, String detail) {
    suspicionHistory.add(member, new SuspicionRecord(nowNanos, kind, incarnation, by, detail));
  }
}
