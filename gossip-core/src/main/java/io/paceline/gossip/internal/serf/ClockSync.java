package io.paceline.gossip.internal.serf;

import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.swim.SwimView;
import io.paceline.gossip.internal.swim.SwimView.PushPullOutcome;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Starts extra push/pulls to propagate a sudden jump in the event clock or query clock.
 *
 * <p>A member drops events and queries that are 512 ticks behind its clock. If a forged message
 * advanced just one member's clock, that member would drop all events and queries until its peers'
 * clocks caught up. Regular push/pulls take minutes to achieve that, so this class shares the new
 * values within seconds.
 */
final class ClockSync {
  private static final long LEAP = EventBuffer.SLOTS / 2;
  private static final int PEERS = 4;
  private static final long MIN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final SwimView swim;
  private final MemberDirectory directory;
  private final RandomGenerator random;
  private final LongSupplier eventClock;
  private final LongSupplier queryClock;
  private long eventsShared;
  private long queriesShared;
  private boolean scheduled;

  ClockSync(
      SwimView swim,
      MemberDirectory directory,
      RandomGenerator random,
      LongSupplier eventClock,
      LongSupplier queryClock) {
    this.swim = swim;
    this.directory = directory;
    this.random = random;
    this.eventClock = eventClock;
    this.queryClock = queryClock;
  }

  /** Schedules a sync if either clock has jumped since it was last shared. */
  void check(long nowNanos) {
    boolean leapt =
        eventClock.getAsLong() - eventsShared > LEAP
            || queryClock.getAsLong() - queriesShared > LEAP;
    if (leapt && !scheduled) {
      scheduled = true;
      swim.timers().at(nowNanos + MIN_DELAY_NANOS + random.nextLong(MIN_DELAY_NANOS), this::sync);
    }
  }

  /** Records that a peer has received the current clocks. */
  void onShared() {
    eventsShared = eventClock.getAsLong();
    queriesShared = queryClock.getAsLong();
  }

  private void sync(long nowNanos) {
    scheduled = false;
    onShared();
    directory
        .random(random, PEERS, this::isAlivePeer)
        .forEach(
            peer -> swim.pushPull(nowNanos, peer.swim().address(), false, PushPullOutcome.IGNORED));
  }

  private boolean isAlivePeer(MemberEntry entry) {
    return entry.status() == MemberStatus.ALIVE && !entry.name().equals(swim.local().name());
  }
}
