package io.paceline.gossip.swim;

import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.Message.Suspect;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.swim.PendingPings.PendingPing;
import io.paceline.gossip.swim.SuspicionEvent.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Determines within milliseconds that a member has crashed (rule S1). That requires two pieces of
 * evidence:
 *
 * <ol>
 *   <li>Two watchers report that their {@linkplain CrashWatches watch} broke, and that their pings
 *       then failed. One is enough if the member has no other peer.
 *   <li>The local member's own pings fail too. Reports are not signed, so a single peer could forge
 *       both.
 * </ol>
 *
 * <p>A report has no effect, and is not forwarded, until the local check has failed. It then counts
 * as an ordinary suspicion, which is all that Serf members get. The member is declared dead only
 * when that suspicion times out.
 */
final class CrashReports {
  /**
   * How many peers a report is forwarded to. Each member forwards a report once, so the report
   * misses one member in e^16. That member falls back to the ordinary suspicion.
   */
  private static final int FANOUT = 16;

  /**
   * How many peers a watcher sends its own report to. In clusters up to this size, no member waits
   * for a forwarded report, which is delayed by the forwarder's check.
   */
  private static final int WATCHER_FANOUT = 128;

  /**
   * How many steps fit into the probe timeout. A check pings once per step: every 10 ms on a LAN.
   */
  private static final int STEPS_PER_PROBE_TIMEOUT = 50;

  /**
   * The number of steps to wait after a refused connection. A firewall can refuse TCP for a live
   * process, whose ack over UDP takes a little longer.
   */
  private static final int STEPS_IF_REFUSED = 2;

  /**
   * The number of steps to wait if there is no response at all. A container's address may vanish
   * with its process, and then no connection is refused.
   */
  private static final int STEPS_IF_SILENT = 5;

  private final SwimCore core;
  private final Membership membership;
  private final PendingPings pings;
  private final Supplier<WatchRing> ring;
  private final Map<String, Check> checks = new HashMap<>();
  private final TokenBucket reportedChecks =
      new TokenBucket(SwimLimits.CRASH_CHECKS_PER_SECOND, SwimLimits.CRASH_CHECKS_BURST);

  CrashReports(SwimCore core, Membership membership, PendingPings pings, Supplier<WatchRing> ring) {
    this.core = core;
    this.membership = membership;
    this.pings = pings;
    this.ring = ring;
  }

  // ---- inputs ----

  /**
   * Starts a check after a local watch has broken. The watch's backoff limits how often that
   * happens.
   */
  void onWatchBroken(String name, long nowNanos) {
    SwimMember member = core.table.get(name);
    if (member != null && isCandidate(member)) {
      check(nowNanos, member).onReport(nowNanos, core.localName);
    }
  }

  /**
   * Handles a crash report. If it concerns another incarnation, or a member without watches, it
   * counts only as a suspicion.
   */
  void onReport(long nowNanos, PeerAddress from, Suspect report) {
    SwimMember member = core.table.get(report.node());
    if (member == null || member.incarnation() != report.incarnation() || !isCandidate(member)) {
      membership.onSuspect(
          nowNanos, from, new Suspect(report.incarnation(), report.node(), report.from()));
    } else if (isPeerOf(member, report.from()) && hasRoom(nowNanos, member)) {
      check(nowNanos, member).onReport(nowNanos, report.from());
    }
  }

  /** Drops the evidence about a member whose incarnation or address has changed. */
  void onMember(SwimMember member) {
    Check check = checks.get(member.name());
    if (check != null && !check.isAbout(member)) {
      check.drop();
    }
  }

  private boolean isCandidate(SwimMember member) {
    return ring.get().contains(member.name())
        && !core.isLocal(member.name())
        && core.delegate.kindOf(member.meta()) == MemberKind.EMBEDDED;
  }

  private boolean isPeerOf(SwimMember member, String watcher) {
    return ring.get().contains(watcher) && !watcher.equals(member.name()) && !core.isLocal(watcher);
  }

  private boolean hasRoom(long nowNanos, SwimMember member) {
    if (checks.containsKey(member.name()) || reportedChecks.tryTake(nowNanos)) {
      return true;
    }
    core.counters.increment(SwimCounter.CRASH_REPORTS_REFUSED);
    core.warn(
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

  /** The evidence about one member: the local pings, and the watchers that have reported it. */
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

    boolean isAbout(SwimMember latest) {
      return latest.state().isUp()
          && !latest.crashed()
          && latest.incarnation() == member.incarnation()
          && latest.address().equals(member.address());
    }

    /**
     * Starts the pings. Only an ack counts as a sign of life, because the listening socket of a
     * dying process still accepts connections.
     */
    void begin(long nowNanos) {
      ping.whenAcked((now, from, ack) -> onAck());
      ping.whenStreamEnded(now -> refused = true);
      ping.sendTcp();
      step(nowNanos);
    }

    /**
     * Runs a step. Each step starts when the previous one ends, so a pause of this process uses up
     * only one step. Steps are longer while the local member is slow (Lifeguard). A distant member
     * gets at least the two round trips that a ping over TCP needs.
     */
    private void step(long nowNanos) {
      long localStepNanos =
          core.health.scale(core.config.probe().timeout().toNanos() / STEPS_PER_PROBE_TIMEOUT);
      long overTcpNanos = 2 * pings.roundTrips().timeoutNanos(member.name());
      int steps = refused ? STEPS_IF_REFUSED : STEPS_IF_SILENT;
      if (waitedNanos < Math.max(steps * localStepNanos, overTcpNanos)) {
        long stepNanos =
            Math.max(localStepNanos, (overTcpNanos + STEPS_IF_SILENT - 1) / STEPS_IF_SILENT);
        waitedNanos += stepNanos;
        ping.sendUdp();
        ping.timeoutAt(nowNanos + stepNanos, this::step);
      } else {
        failed = true; // the ping stays open: a late ack still disproves the crash
        String detail = refused ? "crash check: no ack, connection refused" : "crash check: no ack";
        core.suspicionHistory.add(
            member.name(),
            new SuspicionRecord(nowNanos, Kind.PROBE_FAILED, member.incarnation(), "", detail));
        conclude(nowNanos, List.copyOf(watchers));
      }
    }

    private void onAck() {
      core.counters.increment(SwimCounter.CRASHES_DISPROVED);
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

    /** Applies the reports of the given watchers, now that the local pings have failed. */
    private void conclude(long nowNanos, List<String> newWatchers) {
      for (String watcher : newWatchers) {
        membership.onSuspect(
            nowNanos, null, new Suspect(member.incarnation(), member.name(), watcher));
      }
      SwimMember suspect = core.table.get(member.name());
      if (suspect == null || suspect.state() != SwimState.SUSPECT) {
        drop(); // it has no incarnation left to refute with
        return;
      }
      List<String> expected = ring.get().predecessors(member.name());
      boolean confirmed = watchers.size() >= Math.min(2, expected.size());
      if (confirmed) {
        membership.onCrashed(nowNanos, suspect, watchers);
      }
      if (newWatchers.contains(core.localName)) {
        send(expected, WATCHER_FANOUT);
      } else if (confirmed) {
        send(expected, FANOUT);
      }
    }

    /**
     * Forwards the reports. The other watchers always get them, so that two reports meet in one
     * place. The reported member gets them too, so that it can refute.
     */
    private void send(List<String> otherWatchers, int fanout) {
      Set<String> receivers = new LinkedHashSet<>(otherWatchers);
      receivers.addAll(ring.get().random(core.random, fanout));
      receivers.add(member.name());
      receivers.remove(core.localName);
      for (String name : receivers) {
        SwimMember receiver = core.table.get(name);
        if (receiver != null) {
          core.out.packet(receiver.address(), reports(), false);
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
