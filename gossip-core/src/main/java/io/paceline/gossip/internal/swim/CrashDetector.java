package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.ratelimit.TokenBucket;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import io.paceline.gossip.internal.swim.SuspicionEvent.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Detects a member's crash within milliseconds (our addition, rule S1). Two pieces of evidence are
 * required:
 *
 * <ol>
 *   <li>Two watchers report that their {@linkplain OutboundCrashWatches watch} connections broke
 *       and their follow-up pings failed. One report is enough if the member has no other peer.
 *   <li>The local member's own pings also fail. This check is needed because reports are unsigned,
 *       so a single peer could forge both of them.
 * </ol>
 *
 * <p>A report is neither applied nor forwarded until the local pings have failed. It is then
 * treated as an ordinary suspicion, and Serf members see only that suspicion. The member is not
 * declared dead until the suspicion times out.
 */
final class CrashDetector {
  /**
   * The number of peers to forward a report to. With every member forwarding once, the chance that
   * a given member misses the report is 1 in e^16. Such a member falls back on the normal suspicion
   * mechanism.
   */
  private static final int FANOUT = 16;

  /**
   * The number of peers that a watcher sends its own report to. In clusters up to this size, every
   * member receives the report directly, without waiting for a forwarder to verify it.
   */
  private static final int WATCHER_FANOUT = 128;

  /**
   * The number of crash check pings per probe timeout. On a LAN, this works out to one ping every
   * 10 ms.
   */
  private static final int STEPS_PER_PROBE_TIMEOUT = 50;

  /**
   * The number of ping intervals to wait if the connection is refused. The process may still be
   * alive behind a firewall that rejects TCP, and its UDP ack takes slightly longer to arrive.
   */
  private static final int STEPS_IF_REFUSED = 2;

  /**
   * The number of ping intervals to wait if there is no response at all. A container's address may
   * disappear along with its process, leaving nothing to refuse the connection.
   */
  private static final int STEPS_IF_SILENT = 5;

  private final SwimContext context;
  private final Membership membership;
  private final PendingPings pings;
  private final Supplier<WatchRing> ring;
  private final Map<String, Check> checks = new HashMap<>();
  private final TokenBucket reportedChecks =
      new TokenBucket(SwimLimits.CRASH_CHECKS_PER_SECOND, SwimLimits.CRASH_CHECKS_BURST);

  CrashDetector(
      SwimContext context, Membership membership, PendingPings pings, Supplier<WatchRing> ring) {
    this.context = context;
    this.membership = membership;
    this.pings = pings;
    this.ring = ring;
  }

  // ---- inputs ----

  /**
   * Starts a crash check when one of this member's watch connections breaks. The watch's reconnect
   * backoff limits how often this is called.
   */
  void onWatchBroken(String name, long nowNanos) {
    SwimMember member = context.table.get(name);
    if (member != null && isCandidate(member)) {
      check(nowNanos, member).onReport(nowNanos, context.localName);
    }
  }

  /**
   * Handles a crash report. A report about a different incarnation or an unwatched member is
   * treated as an ordinary suspicion.
   */
  void onReport(long nowNanos, PeerAddress from, Suspect report) {
    SwimMember member = context.table.get(report.node());
    if (member == null || member.incarnation() != report.incarnation() || !isCandidate(member)) {
      membership.onSuspect(
          nowNanos, from, new Suspect(report.incarnation(), report.node(), report.from()));
    } else if (canWatch(member, report.from()) && isWithinRateLimit(nowNanos, member)) {
      check(nowNanos, member).onReport(nowNanos, report.from());
    }
  }

  /** Cancels a member's pending crash check if its incarnation or address has changed. */
  void onMember(SwimMember member) {
    Check check = checks.get(member.name());
    if (check != null && !check.appliesTo(member)) {
      check.drop();
    }
  }

  /** Returns whether the member is a watched peer, whose instances end with its process. */
  private boolean isCandidate(SwimMember member) {
    return ring.get().contains(member.name())
        && !context.isLocal(member.name())
        && context.delegate.kindOf(member.meta()) == MemberKind.EMBEDDED;
  }

  private boolean canWatch(SwimMember member, String watcher) {
    return ring.get().contains(watcher)
        && !watcher.equals(member.name())
        && !context.isLocal(watcher);
  }

  private boolean isWithinRateLimit(long nowNanos, SwimMember member) {
    if (checks.containsKey(member.name()) || reportedChecks.tryTake(nowNanos)) {
      return true;
    }
    context.counters.increment(SwimCounter.CRASH_REPORTS_REFUSED);
    context.logLimit(
        nowNanos, "too many crash reports at once; only the regular probes detect further crashes");
    return false;
  }

  private Check check(long nowNanos, SwimMember member) {
    Check check = checks.get(member.name());
    if (check == null) {
      check = new Check(member);
      checks.put(member.name(), check);
      check.begin(nowNanos);
    }
    return check;
  }

  /**
   * A crash check for one member. Tracks the local pings and the watchers that have reported the
   * crash.
   */
  private final class Check {
    private final SwimMember member;
    private final PendingPing ping;
    private final List<String> watchers = new ArrayList<>();
    private long waitedNanos;
    private boolean refused;
    private boolean failed;

    Check(SwimMember member) {
      this.member = member;
      this.ping = pings.addUnguessable(member.name(), member.address());
    }

    boolean appliesTo(SwimMember latest) {
      return latest.state().isUp()
          && !latest.crashed()
          && latest.incarnation() == member.incarnation()
          && latest.address().equals(member.address());
    }

    /**
     * Starts pinging the member. Only an ack proves that it is alive, because a dying process's
     * listening socket still accepts connections.
     */
    void begin(long nowNanos) {
      ping.whenAcked((_, _, _) -> onAck());
      ping.whenStreamEnded(_ -> refused = true);
      ping.sendTcp();
      step(nowNanos);
    }

    /**
     * Sends the next ping, or fails the check once it has waited long enough. We add up the steps
     * instead of setting one deadline, so that a pause of this process cannot use up the whole
     * wait. Steps are longer while the local member is slow (Lifeguard). The total wait is at least
     * two round trips, so that a distant member has time to answer a TCP ping.
     */
    private void step(long nowNanos) {
      long localStepNanos =
          context.config.probe().timeout().toNanos()
              / STEPS_PER_PROBE_TIMEOUT
              * context.health.slowdown();
      long overTcpNanos = 2 * pings.roundTrips().timeoutNanos(member.name());
      int steps = refused ? STEPS_IF_REFUSED : STEPS_IF_SILENT;
      if (waitedNanos < Math.max(steps * localStepNanos, overTcpNanos)) {
        long stepNanos =
            Math.max(localStepNanos, (overTcpNanos + STEPS_IF_SILENT - 1) / STEPS_IF_SILENT);
        waitedNanos += stepNanos;
        ping.sendUdp();
        ping.runAt(nowNanos + stepNanos, this::step);
      } else {
        // Leave the ping pending, so that a late ack can still disprove the crash.
        failed = true;
        String detail = refused ? "crash check: no ack, connection refused" : "crash check: no ack";
        context.suspicionHistory.add(
            member.name(),
            new SuspicionRecord(nowNanos, Kind.PROBE_FAILED, member.incarnation(), "", detail));
        conclude(nowNanos, List.copyOf(watchers));
      }
    }

    private void onAck() {
      context.counters.increment(SwimCounter.CRASHES_DISPROVED);
      drop();
    }

    void drop() {
      checks.remove(member.name());
      ping.end();
    }

    void onReport(long nowNanos, String watcher) {
      if (watchers.size() < WatchRing.WATCHERS && !watchers.contains(watcher)) {
        watchers.add(watcher);
        if (failed) {
          conclude(nowNanos, List.of(watcher));
        }
      }
    }

    /** Applies the given watchers' reports. Called only after the local pings have failed. */
    private void conclude(long nowNanos, List<String> newWatchers) {
      for (String watcher : newWatchers) {
        membership.onSuspect(
            nowNanos, null, new Suspect(member.incarnation(), member.name(), watcher));
      }
      SwimMember suspect = context.table.get(member.name());
      if (suspect == null || suspect.state() != SwimState.SUSPECT) {
        // The suspicion was ignored because the member has no higher incarnation left to refute it
        // with.
        drop();
        return;
      }
      List<String> expected = ring.get().predecessors(member.name());
      boolean confirmed = watchers.size() >= Math.min(2, expected.size());
      if (confirmed) {
        membership.onCrashed(nowNanos, suspect, watchers);
      }
      if (newWatchers.contains(context.localName)) {
        send(expected, WATCHER_FANOUT);
      } else if (confirmed) {
        send(expected, FANOUT);
      }
    }

    /**
     * Forwards the reports to random peers. The other watchers are always included, so that at
     * least one member collects two reports. The reported member is also included, so that it can
     * refute them.
     */
    private void send(List<String> otherWatchers, int fanout) {
      Set<String> receivers = new LinkedHashSet<>(otherWatchers);
      receivers.addAll(ring.get().random(context.random, fanout));
      receivers.add(member.name());
      receivers.remove(context.localName);
      for (String name : receivers) {
        SwimMember receiver = context.table.get(name);
        if (receiver != null) {
          context.out.packet(receiver.address(), reports(), false);
        }
      }
    }

    private List<Message> reports() {
      List<Message> reports = new ArrayList<>();
      for (String watcher : watchers) {
        reports.add(new Suspect(member.incarnation(), member.name(), watcher, true));
      }
      return reports;
    }
  }
}
