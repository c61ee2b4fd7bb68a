package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.ratelimit.Backoff;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains outgoing crash watches, which are idle connections to this member's successors on the
 * {@link WatchRing}. When a successor's process dies, its kernel closes the connection (rule S1). A
 * watch is opened by sending a TCP ping and keeping the stream open after the ack. {@link
 * CrashDetector} determines whether a broken watch indicates a crash.
 */
final class OutboundCrashWatches {
  /**
   * The maximum lifetime of a watch connection. NATs may silently drop idle connections; Azure's
   * NAT does so after four minutes.
   */
  static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(210);

  private static final long RENEWAL_JITTER_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** How long a watch must stay open for the reconnect backoff to be reset. */
  private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * Identifies the watched process. A higher incarnation forces a reconnect, because the member may
   * have restarted after a power loss, in which case the old connection would never be closed.
   */
  private record Target(PeerAddress address, long incarnation) {}

  private final SwimContext context;
  private final PendingPings pings;
  private final ObjLongConsumer<String> onBroken;
  private final Map<String, Watch> watches = new LinkedHashMap<>();
  private WatchRing ring = WatchRing.EMPTY;
  private boolean changed;

  /**
   * Creates an instance with no open watches. When an established watch breaks, {@code onBroken} is
   * called with the member's name and the current time.
   */
  OutboundCrashWatches(SwimContext context, PendingPings pings, ObjLongConsumer<String> onBroken) {
    this.context = context;
    this.pings = pings;
    this.onBroken = onBroken;
  }

  WatchRing ring() {
    return ring;
  }

  /**
   * Updates the ring. A crashed member is removed from the ring immediately, so that its successors
   * get a new watcher.
   */
  void onMember(SwimMember member) {
    boolean participates =
        member.state().isUp()
            && !member.crashed()
            && context.delegate.kindOf(member.meta()).isPaceline();
    ring = participates ? ring.with(member.name()) : ring.without(member.name());
    changed = true;
  }

  /**
   * Opens and closes watches to match the ring. Runs once per engine input rather than once per
   * change, because a single input may add many members.
   */
  void reconcile(long nowNanos) {
    if (!changed) {
      return;
    }
    changed = false;
    Map<String, Target> targets = desiredTargets();
    for (Watch watch : new ArrayList<>(watches.values())) {
      if (!targets.remove(watch.member, watch.target)) {
        watches.remove(watch.member);
        watch.close();
      }
    }
    for (Map.Entry<String, Target> target : targets.entrySet()) {
      Watch watch = new Watch(target.getKey(), target.getValue());
      watches.put(watch.member, watch);
      watch.open(nowNanos);
    }
  }

  /**
   * Reopens all watches after the local address changes. Connections from the old address would
   * never be reported as closed.
   */
  void onLocalMoved(long nowNanos) {
    watches.values().forEach(watch -> watch.onRenewal(nowNanos));
  }

  /**
   * Reopens an established watch, which may still be connected to the member's previous process.
   * The incarnation doesn't reveal this, because it may be unchanged if the member restarted before
   * any peer suspected it.
   */
  void onPossibleRestart(long nowNanos, String name) {
    Watch watch = watches.get(name);
    if (watch != null && watch.established != null) {
      watch.onRenewal(nowNanos);
    }
  }

  private Map<String, Target> desiredTargets() {
    boolean watching = ring.contains(context.localName);
    Map<String, Target> targets = new LinkedHashMap<>();
    for (String name : watching ? ring.successors(context.localName) : List.<String>of()) {
      SwimMember member = context.table.get(name);
      if (member != null && context.delegate.kindOf(member.meta()) == MemberKind.EMBEDDED) {
        targets.put(name, new Target(member.address(), member.incarnation()));
      }
    }
    return targets;
  }

  /**
   * The watch on a single member. During renewal, the old connection stays open until the new one
   * is acked, so that a crash in between is not missed.
   */
  private final class Watch {
    final String member;
    final Target target;
    private final Backoff backoff =
        Backoff.withoutJitter(context.config.gossip().interval(), Duration.ofNanos(RENEWAL_NANOS));

    /** The latest connection. It may be connecting, established, or waiting to be retried. */
    private @Nullable PendingPing ping;

    private @Nullable PendingPing established;
    private long ackedNanos;

    Watch(String member, Target target) {
      this.member = member;
      this.target = target;
    }

    void open(long nowNanos) {
      if (ping != null && !ping.equals(established)) {
        ping.end();
      }
      PendingPing opened = pings.addWatch(member, target.address);
      ping = opened;
      opened.whenAcked(
          (now, from, _) -> {
            if (from == null) {
              // Halve the elapsed time, which covers two round trips: the TCP handshake and the
              // ping.
              pings.roundTrips().record(now, member, (now - nowNanos) / 2);
              onAck(now, opened);
            }
          });
      opened.whenStreamEnded(now -> onEnded(now, opened));
      opened.sendTcp();
    }

    void close() {
      if (ping != null) {
        ping.end();
      }
      closeReplaced();
    }

    private void closeReplaced() {
      if (established != null && !established.equals(ping)) {
        established.end();
      }
    }

    private void onAck(long nowNanos, PendingPing opened) {
      closeReplaced();
      established = opened;
      ackedNanos = nowNanos;
      opened.keepStream();
      long lifeNanos = RENEWAL_NANOS - context.random.nextLong(RENEWAL_JITTER_NANOS);
      opened.runAt(nowNanos + lifeNanos, this::onRenewal);
      context.counters.increment(SwimCounter.WATCHES_OPENED);
    }

    private void onRenewal(long nowNanos) {
      backoff.reset();
      open(nowNanos);
    }

    /**
     * Called when a watch connection closes or fails. This suggests a crash only if the watch's
     * ping was acked; otherwise a firewall may simply have refused the connection.
     */
    private void onEnded(long nowNanos, PendingPing opened) {
      boolean broken = opened.equals(established);
      if (broken && nowNanos - ackedNanos >= STABLE_NANOS) {
        backoff.reset();
      }
      opened.runAt(nowNanos + backoff.nextNanos(), this::open);
      if (broken) {
        closeReplaced();
        established = null;
        context.counters.increment(SwimCounter.WATCHES_BROKEN);
        onBroken.accept(member, nowNanos);
      }
    }
  }
}
